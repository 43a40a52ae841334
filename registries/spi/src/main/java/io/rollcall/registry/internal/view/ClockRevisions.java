package io.rollcall.registry.internal.view;

import io.rollcall.registry.BackendContext;
import io.rollcall.time.TimeSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates revisions for registries that have no revision numbers, such as Eureka and DNS. A revision is the time of
 * the request on a monotonic clock. This class is thread-safe.
 */
public final class ClockRevisions {
    private final TimeSource time;
    private final long epochNanos;
    private final AtomicLong lastRevision = new AtomicLong(Long.MIN_VALUE);

    /** Returns the generator that all endpoints of the backend's registry share. */
    public static ClockRevisions of(BackendContext context) {
        return context.scope().get(ClockRevisions.class, () -> new ClockRevisions(context.clock()));
    }

    /**
     * Creates a generator. Its revisions start at the current wall-clock time, so they are higher than the revisions of
     * earlier processes.
     */
    public ClockRevisions(TimeSource time) {
        this.time = time;
        this.epochNanos = time.currentTimeMillis() * 1_000_000 - time.nanoTime();
    }

    /** Returns the revision for a request that starts now. Revisions increase even if the clock is coarse. */
    public long next() {
        long now = epochNanos + time.nanoTime();
        return lastRevision.updateAndGet(previous -> Math.max(previous + 1, now));
    }
}
