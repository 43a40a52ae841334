package io.rollcall.relay;

import io.rollcall.InternalRollcall;
import io.rollcall.Rollcall;
import io.rollcall.internal.lease.ManagedRegistration;
import io.rollcall.loadbalancer.internal.concurrent.DaemonThreads;
import io.rollcall.model.ServiceInstance;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the registrations of an edge site to a target registry. The target is either the upstream registry or the
 * site's other relay. When an instance leaves the site, the instance is also removed from the target registry.
 *
 * <p>This class is not thread-safe, and is used only by the relay thread.
 */
final class Forwarding implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarding.class);

    private final WarnOnce warnings = new WarnOnce(LOG);
    private final Rollcall registry;
    private final Predicate<String> serviceFilter;
    private final Map<String, Map<String, ManagedRegistration>> registrationsByService = new HashMap<>();
    private final ExecutorService removalExecutor =
            Executors.newSingleThreadExecutor(DaemonThreads.newFactory("rollcall-relay-removals"));

    /** Creates a forwarder that registers only the services that match {@code serviceFilter}. */
    Forwarding(Rollcall registry, Predicate<String> serviceFilter) {
        this.registry = registry;
        this.serviceFilter = serviceFilter;
    }

    boolean isForwarded(String service) {
        return serviceFilter.test(service);
    }

    /** Returns whether the target registry lists {@code instance} as DOWN, and not just for an expired lease. */
    boolean isMarkedDown(ServiceInstance instance) {
        return InternalRollcall.isMarkedDown(registry.service(instance.service()), instance.id());
    }

    /**
     * Registers, updates and removes the instances of {@code service} in the target registry.
     *
     * @param directInstances the instances that send their heartbeats to this relay, by id
     * @param siteIds the ids of all instances in the site, including the instances that the other relay forwards
     */
    void synchronize(String service, Map<String, ServiceInstance> directInstances, Set<String> siteIds) {
        Map<String, ManagedRegistration> registrations = registrationsByService.getOrDefault(service, Map.of());
        if (!isForwarded(service) || directInstances.isEmpty() && registrations.isEmpty()) {
            return;
        }
        Map<String, ManagedRegistration> newRegistrations = new HashMap<>();
        registrations.forEach((id, registration) -> {
            if (directInstances.containsKey(id)) {
                newRegistrations.put(id, registration);
            } else if (siteIds.contains(id)) {
                registration.abandon();
            } else {
                registration.closeWithoutLateRemoval(); // The instance may return through the other relay.
            }
        });
        directInstances.forEach((id, instance) ->
                newRegistrations.compute(id, (key, registration) -> registerOrUpdate(registration, instance)));
        registrationsByService.put(service, newRegistrations);
        if (newRegistrations.isEmpty()) {
            registrationsByService.remove(service);
        }
    }

    /** Returns the current registration of an instance, or {@code fallback} if the instance is no longer forwarded. */
    @Nullable
    ManagedRegistration registration(String service, String id, @Nullable ManagedRegistration fallback) {
        ManagedRegistration registration =
                registrationsByService.getOrDefault(service, Map.of()).get(id);
        return registration == null ? fallback : registration;
    }

    /**
     * Deregisters an instance that has left the site but is still listed in the target registry. The instance can be
     * listed again if a delayed registration request reaches the registry after the deregistration.
     *
     * @param callback a callback that is told whether the registry confirmed the removal. The callback runs on another
     *     thread.
     */
    void remove(ManagedRegistration registration, Consumer<Boolean> callback) {
        removalExecutor.execute(() -> {
            boolean removed = false;
            try {
                registration.removeAgain();
                removed = true;
            } catch (RuntimeException e) {
                LOG.debug("Failed to deregister {}", registration, e);
            }
            callback.accept(removed);
        });
    }

    private @Nullable ManagedRegistration registerOrUpdate(
            @Nullable ManagedRegistration registration, ServiceInstance instance) {
        if (registration != null && registration.instance().generation() == instance.generation()) {
            update(registration, instance);
            return registration;
        }
        if (registration != null) {
            registration.abandon();
        }
        try {
            return (ManagedRegistration) registry.register(instance);
        } catch (RuntimeException e) {
            warnings.warn(instance + " is only registered in the site: " + e.getMessage());
            return null;
        }
    }

    /** Updates a registration. Does nothing if the registration has ended because a newer process took over its id. */
    private static void update(ManagedRegistration registration, ServiceInstance instance) {
        ServiceInstance previousInstance = registration.instance();
        if (!registration.state().isTerminal() && !previousInstance.equals(instance)) {
            registration.update(builder -> {
                previousInstance.metadata().keySet().forEach(builder::removeMetadata);
                builder.host(instance.host())
                        .port(instance.port())
                        .secure(instance.secure())
                        .status(instance.status())
                        .registeredAt(instance.registeredAt())
                        .metadata(instance.metadata());
            });
        }
    }

    /**
     * Stops forwarding without deregistering anything. The other relay or a restarted relay can then renew the leases.
     */
    @Override
    public void close() {
        removalExecutor.shutdownNow();
        registrationsByService
                .values()
                .forEach(registrations -> registrations.values().forEach(ManagedRegistration::abandon));
        registry.close();
    }
}
