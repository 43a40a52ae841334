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
 * Keeps the site's instances registered in another registry: the one upstream, or the site's other relay. What leaves
 * the site leaves it there as well; what was never seen here is never registered there.
 *
 * <p>Not threadsafe: used by the relay's own thread.
 */
final class Forwarding implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarding.class);

    private final OnceEach warnings = new OnceEach(LOG);
    private final Rollcall registry;
    private final Predicate<String> names;
    private final Map<String, Map<String, ManagedRegistration>> kept = new HashMap<>();
    private final ExecutorService removals = Executors.newSingleThreadExecutor(task -> {
        Thread daemon = new Thread(task, "rollcall-relay-removals");
        daemon.setDaemon(true);
        return daemon;
    });

    /** @param names the services that may be registered there */
    Forwarding(Rollcall registry, Predicate<String> names) {
        this.registry = registry;
        this.names = names;
    }

    boolean concerns(String service) {
        return names.test(service);
    }

    /**
     * Registers, updates and removes what is due.
     *
     * @param here the instances that send their heartbeats to this relay, by id
     * @param inSite the ids of all instances of the site: those that are not here are for the other relay to forward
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
                registration.closeAsync();
            }
        });
        here.forEach((id, instance) -> next.compute(id, (key, registration) -> current(registration, instance)));
        kept.put(service, next);
        if (next.isEmpty()) {
            kept.remove(service);
        }
    }

    /** The registration of an instance that is kept, or else the one {@code before}. */
    @Nullable
    ManagedRegistration registration(String service, String id, @Nullable ManagedRegistration before) {
        ManagedRegistration now = kept.getOrDefault(service, Map.of()).get(id);
        return now == null ? before : now;
    }

    /**
     * Removes an instance that has left the site and is listed there again, or still: a request that the line held back
     * may arrive long after it was sent.
     *
     * @param whenDone runs on another thread, with whether the registry has confirmed it
     */
    void remove(ManagedRegistration ended, Consumer<Boolean> whenDone) {
        removals.execute(() -> {
            boolean done = false;
            try {
                ended.removeAgain();
                done = true;
            } catch (RuntimeException e) {
                LOG.debug("{} is not removed yet", ended, e);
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

    /** A registration that a newer process has taken over stays as it is, so that it is not tried again. */
    private static void update(ManagedRegistration registration, ServiceInstance instance) {
        ServiceInstance before = registration.instance();
        if (!registration.state().isOver() && !before.equals(instance)) {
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

    /** Leaves everything registered: the other relay, or this one after its restart, goes on before leases expire. */
    @Override
    public void close() {
        removals.shutdownNow();
        kept.values().forEach(registrations -> registrations.values().forEach(ManagedRegistration::abandon));
        registry.close();
    }
}
