package io.rollcall.registry;

import io.rollcall.loadbalancer.internal.concurrent.DaemonThreads;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.model.Experimental;
import io.rollcall.registry.internal.concurrent.JobExecutor;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The timer and the pool that a backend uses instead of creating threads. The SDK shuts both down after it has closed
 * the backend. This class is thread-safe.
 *
 * @param timer runs delayed tasks, which must never block
 * @param pool runs tasks that may block, and must have no thread limit
 * @since 0.1
 */
@Experimental
public record SharedThreads(ScheduledExecutorService timer, Executor pool) {
    static final SharedThreads DEFAULT = new SharedThreads(
            DaemonThreads.newTimer("rollcall-backend-timer"),
            DaemonThreads.newCachedPool(DaemonThreads.newFactory("rollcall-backend"), Duration.ofSeconds(1)));

    /**
     * Creates an executor that runs at most {@code limit} tasks concurrently on the pool, and queues further tasks.
     * Shutting the executor down affects only its own tasks. An idle executor holds no thread.
     *
     * @param job the name that thread dumps show, after {@code rollcall-}
     * @throws IllegalArgumentException if {@code limit} is not positive
     */
    public ExecutorService newExecutor(String job, int limit) {
        return new JobExecutor(pool, job, limit);
    }

    /**
     * Runs {@code task}, which must not block, on the timer after {@code delay}. If the task throws
     * {@link OutOfMemoryError}, as an executor does at the thread limit, it runs again a second later. Does nothing
     * after shutdown.
     */
    public void schedule(Duration delay, Runnable task) {
        Tasks.scheduleWithRetry(timer, delay, task);
    }
}
