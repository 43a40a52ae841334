package io.rollcall.internal.call;

import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.internal.call.shared.Probe;
import io.rollcall.internal.call.shared.ProbeResult;
import io.rollcall.loadbalancer.InternalLoadBalancer;
import io.rollcall.loadbalancer.Selection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The latest probe of an instance, which all waiting calls share for a second. This class is thread-safe. */
public final class SharedProbe {
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(1).toNanos();

    private @Nullable CompletableFuture<ProbeResult> latestResult;
    private long startNanos;

    /** Returns the result for the selected instance, which is {@code NO_SOCKET} if the probe cannot run. */
    public static CompletableFuture<ProbeResult> of(Selection selection, Probe probe, CallEnvironment environment) {
        return InternalLoadBalancer.memory(selection, SharedProbe.class, SharedProbe::new)
                .get(probe, environment);
    }

    private synchronized CompletableFuture<ProbeResult> get(Probe probe, CallEnvironment environment) {
        long now = environment.runtime().time().nanoTime();
        if (latestResult == null || (latestResult.isDone() && now - startNanos >= MAX_AGE_NANOS)) {
            latestResult = CompletableFuture.completedFuture(probe)
                    .thenApplyAsync(Probe::testConnection, environment.background())
                    .exceptionally(_ -> ProbeResult.NO_SOCKET);
            startNanos = now;
        }
        return latestResult;
    }
}
