package io.rollcall.internal;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Waits before a retry. Tests can inject an implementation that returns immediately. */
public interface Pause {

    /**
     * Blocks for {@code duration}.
     *
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    void waitFor(Duration duration) throws InterruptedException;

    /**
     * Returns a pause that is timed by {@code scheduler} and ends early if the scheduler shuts down. Do not use the
     * pause on the scheduler's own threads.
     */
    static Pause timedBy(ScheduledExecutorService scheduler) {
        return timedBy(scheduler, endWait -> {});
    }

    /**
     * Returns a pause like {@link #timedBy(ScheduledExecutorService)} that another thread can end early.
     *
     * @param onWait receives the action that ends the current wait
     */
    static Pause timedBy(ScheduledExecutorService scheduler, Consumer<Runnable> onWait) {
        return duration -> {
            try {
                Future<?> delayTask = scheduler.schedule(() -> {}, duration.toNanos(), TimeUnit.NANOSECONDS);
                onWait.accept(() -> delayTask.cancel(false));
                delayTask.get();
            } catch (RejectedExecutionException | CancellationException e) {
                // The wait was ended early, or the scheduler has shut down.
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        };
    }
}
