package io.rollcall.internal.probe;

import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Detects whether the scheduler, which triggers all lease renewals, is still running. A registry outage does not stop
 * the scheduler. A listener that blocks forever does stop the scheduler, and the process then has to be restarted.
 *
 * <p><b>Concurrency.</b> The scheduler thread writes one volatile field, which any thread may read.
 */
final class SchedulerLiveness implements AutoCloseable {
    private static final long TICK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    /**
     * If the scheduler has run no task for this long, it counts as stopped. The value is the typical lease TTL. After
     * that long without a heartbeat, callers no longer see the instance.
     */
    private static final long STALL_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    private final TimeSource time;
    private final ScheduledFuture<?> tickTask;
    private volatile long lastTickNanos;

    SchedulerLiveness(ScheduledExecutorService scheduler, TimeSource time) {
        this.time = time;
        this.lastTickNanos = time.nanoTime();
        this.tickTask = scheduler.scheduleWithFixedDelay(
                () -> lastTickNanos = time.nanoTime(), TICK_INTERVAL_NANOS, TICK_INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }

    /** Returns whether the scheduler has run within the last 30 s. */
    boolean isAlive() {
        return time.nanoTime() - lastTickNanos <= STALL_TIMEOUT_NANOS;
    }

    @Override
    public void close() {
        tickTask.cancel(false);
    }
}
