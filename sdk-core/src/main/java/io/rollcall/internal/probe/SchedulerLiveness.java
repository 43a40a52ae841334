package io.rollcall.internal.probe;

import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Detects whether the scheduler, which triggers all lease renewals, is still running. A registry outage does not stop
 * the scheduler. A listener that blocks forever does stop the scheduler, and the process then has to be restarted.
 *
 * <p><b>Concurrency.</b> The scheduler thread writes one volatile field, which any thread may read.
 */
final class SchedulerLiveness implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * If the scheduler has run no task for this long, it counts as stopped. The value is the typical lease TTL. After
     * that long without a heartbeat, callers no longer see the instance.
     */
    private static final long STALL_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    private final TimeSource time;
    private final Future<?> tickTask;
    private volatile long lastTickNanos;

    SchedulerLiveness(ScheduledExecutorService scheduler, TimeSource time) {
        this.time = time;
        this.lastTickNanos = time.nanoTime();
        this.tickTask = Tasks.repeat(scheduler, INTERVAL, INTERVAL, () -> lastTickNanos = time.nanoTime(), e -> {});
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
