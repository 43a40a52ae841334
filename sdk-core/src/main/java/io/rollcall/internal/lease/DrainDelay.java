package io.rollcall.internal.lease;

/**
 * Tracks the drain delay of one registration, which passes only once. Times are monotonic nanoseconds. This class is
 * not thread-safe, and is guarded by its {@link LeaseLoop}.
 */
final class DrainDelay {
    private boolean listedAsDraining;
    private long listedNanos;
    private boolean started;
    private long endNanos;

    /** Records whether the status that the registry has just acknowledged is DRAINING. */
    void recordListing(boolean draining, long now) {
        if (draining && !listedAsDraining) {
            listedNanos = now;
        }
        listedAsDraining = draining;
    }

    boolean isListedAsDraining() {
        return listedAsDraining;
    }

    /** Starts the delay, unless it has already started. Time that the instance has been listed as DRAINING counts. */
    void start(long delayNanos, long now) {
        if (!started) {
            started = true;
            endNanos = (listedAsDraining ? listedNanos : now) + delayNanos;
        }
    }

    boolean isStarted() {
        return started;
    }

    /** Returns the rest of a delay that has started. */
    long remainingNanos(long now) {
        return Math.max(0, endNanos - now);
    }
}
