package io.rollcall.internal.lease;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.address.HostAddress;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.health.Health;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps any number of instances registered with one registry, on the threads of its runtime: the scheduler only wakes
 * loops, the IO pool sends requests.
 *
 * <p><b>Concurrency.</b> Threadsafe. The map holds each registration until it is over; its entries are replaced
 * atomically, so an id has one owner. Each loop has its own lock.
 */
public final class Registrar implements AutoCloseable {
    private static final Duration WATCHDOG_PERIOD = Duration.ofSeconds(5);
    private static final Duration FIRST_RESULT_TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, LeaseLoop> loops = new ConcurrentHashMap<>();
    private final LeaseContext context;
    private final ScheduledFuture<?> watchdog;
    private volatile boolean closed;

    /**
     * A registrar without registrations. It closes neither the backend nor the runtime.
     *
     * @param ownAddress the host for instances without a host; called when one is registered, and again as long as it
     *     throws an IllegalStateException
     * @param listeners receive the events of all registrations
     */
    public Registrar(
            RegistryBackend backend,
            SdkRuntime runtime,
            RegistrationConfig config,
            HostAddress ownAddress,
            Listeners listeners) {
        LeaseTiming timing = new LeaseTiming(runtime.randomness(), config.heartbeat());
        this.context = new LeaseContext(backend, runtime, timing, config, ownAddress, listeners);
        this.watchdog = runtime.scheduler()
                .scheduleWithFixedDelay(
                        this::checkOverdue, WATCHDOG_PERIOD.toNanos(), WATCHDOG_PERIOD.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** The registry in which it registers. */
    public RegistryBackend registry() {
        return context.backend();
    }

    /**
     * Registers {@code instance} and keeps it registered. Returns at once, unless fail-fast is configured.
     *
     * @param health the combined result of the checks that the instance depends on; must not block
     * @throws IllegalStateException if this process has registered the id already, or the registrar is closed
     * @throws RegistryException with fail-fast, if the first attempt failed
     */
    public LeaseLoop register(CompletedInstance completed, Supplier<Health> health) {
        ServiceInstance instance = completed.instance();
        LeaseLoop loop = new LeaseLoop(completed, context, health);
        String key = instance.service() + "/" + instance.id();
        claim(key, loop);
        loop.whenOver().thenRun(() -> loops.remove(key, loop));
        if (closed) {
            loop.closeAsync();
        }
        loop.healthChanged();
        loop.wake();
        if (context.config().failFast()) {
            awaitFirstResult(loop);
        }
        return loop;
    }

    /**
     * Returns {@code instance} with defaults for what is unset: this process's host, the time, the next generation. A
     * host that is not known yet, since its look-up is slow, is left to the registration.
     */
    public CompletedInstance complete(ServiceInstance instance) {
        ServiceInstance.Builder builder = instance.toBuilder();
        // An instance with a registration time was registered before, under its id. The relay forwards such instances.
        boolean isNew = instance.registeredAt() == 0;
        if (isNew) {
            builder.registeredAt(context.time().currentTimeMillis());
        }
        if (instance.generation() == 0) {
            builder.generation(Generations.next(context.time()));
        }
        if (instance.host().isEmpty()) {
            try {
                builder.host(context.ownAddress().get());
            } catch (IllegalStateException e) {
                if (instance.id().isEmpty()) {
                    long random = context.runtime().randomness().bits();
                    String host = "unknown-" + Long.toUnsignedString(random, Character.MAX_RADIX);
                    builder.id(InstanceIdentity.defaultId(instance, host));
                }
            }
        }
        return new CompletedInstance(
                builder.build(),
                isNew && hasDefaultId(instance),
                instance.host().isEmpty(),
                instance.generation() == 0);
    }

    private static boolean hasDefaultId(ServiceInstance instance) {
        return instance.host().isEmpty()
                ? instance.id().isEmpty()
                : instance.id().equals(InstanceIdentity.defaultId(instance, instance.host()));
    }

    private void claim(String key, LeaseLoop loop) {
        if (closed) {
            throw new IllegalStateException(key + ": the registrar is closed. Next: connect again.");
        }
        LeaseLoop owner = loops.compute(key, (id, current) -> current == null || current.isClosing() ? loop : current);
        if (owner != loop) {
            throw new IllegalStateException(
                    key + ": already registered by this process. Next: update that registration, or use another id.");
        }
    }

    private static void awaitFirstResult(LeaseLoop loop) {
        boolean inTime = Waiting.forEnd(loop.whenFirstResult(), FIRST_RESULT_TIMEOUT);
        if (!loop.whenFirstResult().isDone()) {
            loop.closeWithOneAttempt();
            throw new RegistryException(
                    RegistryException.Kind.TIMEOUT,
                    loop + ": "
                            + (inTime
                                    ? "interrupted before a response came"
                                    : "no response within " + FIRST_RESULT_TIMEOUT)
                            + ", and fail-fast is configured. Next: check that the registry runs.");
        }
        try {
            loop.whenFirstResult().getNow(null);
        } catch (CompletionException e) {
            loop.closeWithOneAttempt();
            throw e.getCause() instanceof RegistryException failure ? failure : e;
        }
    }

    private void checkOverdue() {
        for (LeaseLoop loop : loops.values()) {
            LeaseContext.guarded(loop::checkOverdue).run();
        }
    }

    /** Call it when the result of the checks that all registrations depend on has changed. */
    public void healthChanged() {
        loops.values().forEach(loop -> LeaseContext.guarded(loop::healthChanged).run());
    }

    /**
     * Drains all registrations. Completes with true when the registry has acknowledged DRAINING for all and the drain
     * delay has passed; with false if it has not within the close timeout.
     */
    public CompletableFuture<Boolean> drain() {
        return new Draining(List.copyOf(loops.values()), context).start();
    }

    /** The registrations that are not over. */
    public List<LeaseLoop> registrations() {
        return List.copyOf(loops.values());
    }

    /** Closes all registrations in parallel, and returns when all are over. The state of each shows how it ended. */
    @Override
    public void close() {
        if (!Waiting.forEnd(closeAsync(), context.config().closeBound())) {
            loops.values().forEach(LeaseLoop::abandon);
        }
    }

    CompletableFuture<Void> closeAsync() {
        closed = true;
        List<LeaseLoop> closing = registrations();
        closing.forEach(LeaseLoop::closeAsync);
        CompletableFuture<?>[] ends = closing.stream().map(LeaseLoop::whenOver).toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(ends).whenComplete((done, failure) -> watchdog.cancel(false));
    }
}
