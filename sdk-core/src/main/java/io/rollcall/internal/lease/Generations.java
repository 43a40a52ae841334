package io.rollcall.internal.lease;

import io.rollcall.time.TimeSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates generation numbers, which distinguish newer registrations of an id from older ones. A generation is the
 * wall-clock time in milliseconds, so a process that starts later gets a higher number. Within one process, generations
 * always increase, even if the clock goes backward.
 *
 * <p>Clock skew can give an older process the higher generation. {@link Succession} tries to correct such cases. If the
 * correction fails, the rejected registration is retried until the lease of the other process expires.
 */
final class Generations {
    private static final AtomicLong LAST = new AtomicLong();

    private Generations() {}

    static long next(TimeSource time) {
        long now = time.currentTimeMillis();
        return LAST.updateAndGet(last -> Math.max(last + 1, now));
    }
}
