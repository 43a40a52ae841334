package io.rollcall.internal;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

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
        return duration -> {
            try {
                scheduler
                        .schedule(() -> {}, duration.toNanos(), TimeUnit.NANOSECONDS)
                        .get();
            } catch (RejectedExecutionException | CancellationException closed) {
                // The scheduler has shut down, so stop waiting.
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        };
    }
}
