package io.rollcall.internal.call;

import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.internal.call.shared.ProbeResult;
import io.rollcall.loadbalancer.InternalLoadBalancer;
import io.rollcall.loadbalancer.Selection;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps calls away from an instance that has announced its shutdown, while a cached list still shows it as UP.
 *
 * <p>A server that finishes a slow request refuses new connections, but leaves its idle ones open, and a POST would be
 * lost in one. The ejection therefore continues while a probe is refused. The instance does not count as unreachable,
 * because it may restart on its port and take over from the next instance that stops.
 *
 * <p>This class is thread-safe.
 */
final class StoppingInstance {
    /** Outlasts each default drain delay, but does not keep calls away from an instance that restarts on its port. */
    private static final Duration EJECTION = Duration.ofSeconds(8);

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    /** Outlasts the 30 s for which Spring Boot waits for slow requests. */
    private static final int MAX_PROBES = 35;

    private final AtomicBoolean isProbing = new AtomicBoolean();
    private final CallEnvironment environment;

    private StoppingInstance(CallEnvironment environment) {
        this.environment = environment;
    }

    static void avoid(Selection selection, CallEnvironment environment) {
        InternalLoadBalancer.eject(selection, "it is shutting down", EJECTION);
        StoppingInstance instance =
                InternalLoadBalancer.memory(selection, StoppingInstance.class, () -> new StoppingInstance(environment));
        if (instance.isProbing.compareAndSet(false, true)) {
            instance.scheduleProbe(selection, EJECTION.minus(PROBE_INTERVAL), 1);
        }
    }

    private void scheduleProbe(Selection selection, Duration delay, int number) {
        try {
            environment
                    .runtime()
                    .scheduler()
                    .schedule(() -> probe(selection, number), delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            // A closed Rollcall makes no more calls.
        }
    }

    private void probe(Selection selection, int number) {
        InstanceHealth.of(selection, environment)
                .probeConnection(environment.probes().forInstance(selection.instance()), environment.background())
                .thenAccept(result -> {
                    if (result == ProbeResult.REFUSED && number < MAX_PROBES) {
                        InternalLoadBalancer.extendEjection(selection, PROBE_INTERVAL.multipliedBy(2));
                        scheduleProbe(selection, PROBE_INTERVAL, number + 1);
                    } else {
                        isProbing.set(false);
                    }
                });
    }
}
