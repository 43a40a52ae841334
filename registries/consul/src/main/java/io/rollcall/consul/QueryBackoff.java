package io.rollcall.consul;

import io.rollcall.loadbalancer.internal.retry.Backoff;
import java.time.Duration;

/**
 * Computes the delay before a service is queried again.
 *
 * <ul>
 *   <li>If the last query blocked for a long time, the next query starts immediately.
 *   <li>After a change, queries start at least 20 ms apart. A busy service therefore causes at most 50 responses per
 *       second.
 *   <li>If a query returns quickly without a change, the delay doubles, up to 1 second. The delay prevents a busy loop.
 *   <li>After a failed query, the delay starts at 1 second and doubles up to 30 seconds.
 * </ul>
 *
 * <p>This class is not thread-safe. Each query has its own {@code QueryBackoff}.
 */
final class QueryBackoff {
    private static final Backoff GAP = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));
    private static final Backoff AFTER_FAILURE = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private int unchanged;
    private int failures;

    /** Returns the delay in nanoseconds after a response that contained a change and took {@code tookNanos}. */
    long afterChange(long tookNanos) {
        unchanged = 0;
        failures = 0;
        return Math.max(0, GAP.first().toNanos() - tookNanos);
    }

    /** Returns the delay in nanoseconds after a response that contained no change and took {@code tookNanos}. */
    long afterNoChange(long tookNanos) {
        failures = 0;
        if (tookNanos >= GAP.max().toNanos()) {
            unchanged = 0;
            return 0;
        }
        long pause = GAP.ceilingNanos(++unchanged);
        return Math.max(0, pause - tookNanos);
    }

    /** Returns the delay in nanoseconds after a failure. */
    long afterFailure() {
        return AFTER_FAILURE.ceilingNanos(++failures);
    }

    /** Returns whether the last query failed. */
    boolean isAfterFailure() {
        return failures > 0;
    }
}
