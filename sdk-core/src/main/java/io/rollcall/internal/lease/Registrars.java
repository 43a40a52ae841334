package io.rollcall.internal.lease;

import io.rollcall.event.HealthChangedEvent;
import io.rollcall.event.HeartbeatOverdueEvent;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.health.Health;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The registrars of all registries in which this process registers: nearly always one, and during a migration one for
 * each. Threadsafe.
 */
public final class Registrars implements AutoCloseable {
    private final List<Registrar> registrars;
    private final Listeners listeners;
    /** Joint registrations by each of their parts; empty if there is one registrar. */
    private final Map<Registration, JointRegistration> joints = new ConcurrentHashMap<>();

    /**
     * Closes the registrars when it is closed.
     *
     * @param registrars create a registrar with listeners; the preferred registry comes first
     * @param listeners receive the events of all registrations
     */
    public Registrars(List<Function<Listeners, Registrar>> registrars, Listeners listeners) {
        this.listeners = listeners;
        Listeners own = registrars.size() == 1 ? listeners : new Listeners(List.of(new PartListener()));
        this.registrars =
                registrars.stream().map(registrar -> registrar.apply(own)).toList();
    }

    /** The preferred registry. */
    public RegistryBackend registry() {
        return registrars.get(0).registry();
    }

    /** Returns {@code instance} as {@link Registrar#complete} does. */
    public CompletedInstance complete(ServiceInstance instance) {
        return registrars.get(0).complete(instance);
    }

    /**
     * Registers {@code instance} in all registries, as {@link Registrar#register} does in one. Fail-fast concerns the
     * preferred registry.
     *
     * @throws IllegalStateException if this process has registered the id already, or the registrars are closed
     * @throws RegistryException with fail-fast, if the first attempt failed
     */
    public ManagedRegistration register(CompletedInstance instance, Supplier<Health> health) {
        if (registrars.size() == 1) {
            return registrars.get(0).register(instance, health);
        }
        List<LeaseLoop> parts = new ArrayList<>();
        try {
            for (int i = registrars.size() - 1; i >= 0; i--) { // The registrar that may wait comes last.
                parts.add(0, registrars.get(i).register(instance, health));
            }
        } catch (RuntimeException e) {
            parts.forEach(LeaseLoop::closeWithOneAttempt);
            throw e;
        }
        JointRegistration joint = new JointRegistration(parts, listeners);
        parts.forEach(part -> joints.put(part, joint));
        joint.whenOver().thenRun(() -> parts.forEach(joints::remove));
        joint.partChanged();
        return joint;
    }

    /** Call it when the result of the checks that all registrations depend on has changed. */
    public void healthChanged() {
        registrars.forEach(Registrar::healthChanged);
    }

    /** The registrations that are not over. */
    public List<? extends Registration> registrations() {
        return registrars.size() == 1
                ? registrars.get(0).registrations()
                : joints.values().stream().distinct().toList();
    }

    /**
     * Drains all registrations, as {@link Registrar#drain} does; completes with true if all registries have
     * acknowledged it.
     */
    public CompletableFuture<Boolean> drain() {
        return registrars.stream()
                .map(Registrar::drain)
                .reduce((one, other) -> one.thenCombine(other, Boolean::logicalAnd))
                .orElseThrow();
    }

    /** Closes all registrations in parallel, and returns when all are over. */
    @Override
    public void close() {
        registrars.forEach(Registrar::closeAsync);
        registrars.forEach(Registrar::close);
    }

    /** Forwards the events of parts to their joint registration. */
    private final class PartListener implements RollcallListener {
        private void with(Registration part, Consumer<JointRegistration> action) {
            JointRegistration joint = joints.get(part);
            if (joint != null) { // Otherwise it is being created, and checks its parts itself.
                action.accept(joint);
            }
        }

        @Override
        public void onRegistrationStateChanged(RegistrationStateChangedEvent event) {
            with(event.registration(), JointRegistration::partChanged);
        }

        @Override
        public void onHealthChanged(HealthChangedEvent event) {
            with(event.registration(), joint -> {
                if (joint.isFirst(event.registration())) {
                    listeners.notify(
                            RollcallListener::onHealthChanged,
                            new HealthChangedEvent(joint, event.healthy(), event.reason()));
                }
            });
        }

        @Override
        public void onHeartbeatOverdue(HeartbeatOverdueEvent event) {
            with(
                    event.registration(),
                    joint -> listeners.notify(
                            RollcallListener::onHeartbeatOverdue, new HeartbeatOverdueEvent(joint, event.overdue())));
        }
    }
}
