package io.rollcall.loadbalancer.internal.retry;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import io.rollcall.random.Randomness;
import java.time.Duration;

/**
 * Computes exponential backoff delays. The upper bound of the delay doubles with each consecutive failure, up to a
 * maximum. Jitter spreads out clients that failed at the same time (Marc Brooker, "Exponential Backoff And Jitter",
 * AWS, 2015).
 *
 * <p>This record is immutable and thread-safe.
 *
 * @param first the upper bound of the delay after the first failure
 * @param max the maximum delay
 */
public record Backoff(Duration first, Duration max) {
    private static final int MAX_DOUBLINGS = 62;

    /**
     * Validates the durations.
     *
     * @throws IllegalArgumentException if a duration is negative
     */
    public Backoff {
        if (first.isNegative() || max.isNegative()) {
            throw new IllegalArgumentException(
                    "backoff: " + DurationFormat.of(first) + ", " + DurationFormat.of(max) + " (expected: both >= 0)");
        }
    }

    /**
     * Returns the upper bound of the delay in nanoseconds.
     *
     * @param failures the number of consecutive failures, at least 1
     */
    public long ceilingNanos(int failures) {
        long base = first.toNanos();
        int doublings = Math.min(Math.max(0, failures - 1), MAX_DOUBLINGS);
        long uncappedNanos = base > Long.MAX_VALUE >> doublings ? Long.MAX_VALUE : base << doublings;
        return Math.min(max.toNanos(), uncappedNanos);
    }

    /** Returns a random delay in nanoseconds between 0 and the upper bound. */
    public long fullJitterNanos(int failures, Randomness randomness) {
        return (long) (ceilingNanos(failures) * randomness.nextDouble());
    }

    /** Returns a random delay in nanoseconds between 50% and 100% of the upper bound. */
    public long equalJitterNanos(int failures, Randomness randomness) {
        return (long) (ceilingNanos(failures) * (0.5 + randomness.nextDouble() / 2));
    }
}
