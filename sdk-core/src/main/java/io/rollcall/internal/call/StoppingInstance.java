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
 * lost in one. Before the ejection ends, a probe therefore decides whether the instance stays away as unreachable.
 *
 * <p>This class is thread-safe.
 */
final class StoppingInstance {
    /** Outlasts each default drain delay, but does not keep calls away from an instance that restarts on its port. */
    private static final Duration EJECTION = Duration.ofSeconds(8);

    private static final Duration PROBE_DELAY = EJECTION.minusSeconds(1);

    private final AtomicBoolean isProbeScheduled = new AtomicBoolean();

    private StoppingInstance() {}

    static void avoid(Selection selection, CallEnvironment environment) {
        InternalLoadBalancer.eject(selection, "it is shutting down", EJECTION);
        StoppingInstance instance =
                InternalLoadBalancer.memory(selection, StoppingInstance.class, StoppingInstance::new);
        if (instance.isProbeScheduled.compareAndSet(false, true)) {
            Runnable probe = () -> instance.probe(selection, environment);
            try {
                environment.runtime().scheduler().schedule(probe, PROBE_DELAY.toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closed) {
                // A closed Rollcall makes no more calls.
            }
        }
    }

    private void probe(Selection selection, CallEnvironment environment) {
        isProbeScheduled.set(false);
        InstanceHealth.of(selection, environment)
                .probeConnection(environment.probes().forInstance(selection.instance()), environment.background())
                .thenAccept(result -> {
                    if (result == ProbeResult.REFUSED) {
                        InternalLoadBalancer.ejectUnreachable(selection, "it has shut down");
                    }
                });
    }
}
