package io.rollcall.relay;

import io.rollcall.Rollcall;
import io.rollcall.internal.lease.ManagedRegistration;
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
    private final Predicate<String> names;
    private final Map<String, Map<String, ManagedRegistration>> kept = new HashMap<>();
    private final ExecutorService removals = Executors.newSingleThreadExecutor(task -> {
        Thread daemon = new Thread(task, "rollcall-relay-removals");
        daemon.setDaemon(true);
        return daemon;
    });

    /** Creates a forwarder that registers only the services that match {@code names}. */
    Forwarding(Rollcall registry, Predicate<String> names) {
        this.registry = registry;
        this.names = names;
    }

    boolean concerns(String service) {
        return names.test(service);
    }

    /**
     * Registers, updates and removes the instances of {@code service} in the target registry.
     *
     * @param here the instances that send their heartbeats to this relay, by id
     * @param inSite the ids of all instances in the site, including the instances that the other relay forwards
     */
    void keep(String service, Map<String, ServiceInstance> here, Set<String> inSite) {
        Map<String, ManagedRegistration> registrations = kept.getOrDefault(service, Map.of());
        if (!concerns(service) || here.isEmpty() && registrations.isEmpty()) {
            return;
        }
        Map<String, ManagedRegistration> next = new HashMap<>();
        registrations.forEach((id, registration) -> {
            if (here.containsKey(id)) {
                next.put(id, registration);
            } else if (inSite.contains(id)) {
                registration.abandon();
            } else {
                registration.closeWithoutLateRemoval(); // The instance may return through the other relay.
            }
        });
        here.forEach((id, instance) -> next.compute(id, (key, registration) -> current(registration, instance)));
        kept.put(service, next);
        if (next.isEmpty()) {
            kept.remove(service);
        }
    }

    /** Returns the current registration of an instance, or {@code before} if the instance is no longer forwarded. */
    @Nullable
    ManagedRegistration registration(String service, String id, @Nullable ManagedRegistration before) {
        ManagedRegistration now = kept.getOrDefault(service, Map.of()).get(id);
        return now == null ? before : now;
    }

    /**
     * Deregisters an instance that has left the site but is still listed in the target registry. The instance can be
     * listed again if a delayed registration request reaches the registry after the deregistration.
     *
     * @param whenDone a callback that is told whether the registry confirmed the removal. The callback runs on another
     *     thread.
     */
    void remove(ManagedRegistration ended, Consumer<Boolean> whenDone) {
        removals.execute(() -> {
            boolean done = false;
            try {
                ended.removeAgain();
                done = true;
            } catch (RuntimeException e) {
                LOG.debug("Failed to deregister {}", ended, e);
            }
            whenDone.accept(done);
        });
    }

    private @Nullable ManagedRegistration current(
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
        ServiceInstance before = registration.instance();
        if (!registration.state().isTerminal() && !before.equals(instance)) {
            registration.update(changed -> {
                before.metadata().keySet().forEach(changed::removeMetadata);
                changed.host(instance.host())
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
        removals.shutdownNow();
        kept.values().forEach(registrations -> registrations.values().forEach(ManagedRegistration::abandon));
        registry.close();
    }
}
