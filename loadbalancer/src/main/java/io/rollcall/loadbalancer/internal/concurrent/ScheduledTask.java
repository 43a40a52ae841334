package io.rollcall.loadbalancer.internal.concurrent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * A handle for a task of {@link Tasks#scheduleWithRetry}. Each successful call with a timeout cancels such a task. The
 * handle is therefore not a {@code CompletableFuture}, whose cancellation creates exceptions with stack traces.
 *
 * <p><em>Concurrency:</em> thread-safe.
 */
public final class ScheduledTask {
    private static final long RETRY_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

    private volatile @Nullable Future<?> attempts;
    private volatile boolean done;

    ScheduledTask() {}

    void start(ScheduledExecutorService timer, Duration delay, Runnable task) {
        try {
            attempts = timer.scheduleWithFixedDelay(
                    () -> runAttempt(task), NANOSECONDS.convert(delay), RETRY_DELAY_NANOS, NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return; // See isRejected().
        }
        if (done) {
            cancel(); // The task has finished before the timer returned its future.
        }
    }

    private void runAttempt(Runnable task) {
        try {
            if (!done) {
                task.run();
            }
            cancel();
        } catch (OutOfMemoryError e) {
            // The attempts are periodic, because scheduling a retry now would need memory.
        }
    }

    /** Cancels the task and its retries. A running task is not interrupted. */
    public void cancel() {
        done = true;
        Future<?> future = attempts;
        if (future != null) {
            future.cancel(false);
        }
    }

    /** Returns whether the task will never run, because the timer was already shut down. */
    public boolean isRejected() {
        return attempts == null;
    }
}
