package io.rollcall.internal.lease;

import io.rollcall.time.TimeSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates generation numbers. If an instance id is registered twice, the higher generation number marks the newer
 * registration. A generation is the wall-clock time in milliseconds, so a process that starts later gets a higher
 * number. Within one process, generations always increase, even if the clock goes backward.
 *
 * <p>If clocks differ, an older process can have the higher generation, and the registry then rejects the newer
 * process. {@link Succession} tries to correct such cases. If the correction fails, the newer process keeps retrying
 * until the lease of the older process expires.
 */
final class Generations {
    private static final AtomicLong LAST_GENERATION = new AtomicLong();

    private Generations() {}

    static long next(TimeSource time) {
        long now = time.currentTimeMillis();
        return LAST_GENERATION.updateAndGet(last -> Math.max(last + 1, now));
    }
}
