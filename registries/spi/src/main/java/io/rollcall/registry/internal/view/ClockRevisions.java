package io.rollcall.registry.internal.view;

import io.rollcall.time.TimeSource;

/**
 * Generates revisions for registries that have no revision numbers, such as Eureka and DNS. A revision is the time of
 * the request on a monotonic clock. This class is immutable.
 */
public final class ClockRevisions {
    private final TimeSource time;
    private final long epochNanos;

    /**
     * Creates a generator. Its revisions start at the current wall-clock time, so they are higher than the revisions of
     * earlier processes.
     */
    public ClockRevisions(TimeSource time) {
        this.time = time;
        this.epochNanos = time.currentTimeMillis() * 1_000_000 - time.nanoTime();
    }

    /** Returns the revision for a request that starts now. */
    public long next() {
        return epochNanos + time.nanoTime();
    }
}
