package io.rollcall.loadbalancer.internal.concurrent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Keeps background work going after errors, such as a moment without memory or threads, and waits for such work. This
 * class is stateless.
 */
public final class Tasks {
    private Tasks() {}

    /** Runs {@code task}, and passes whatever it throws to {@code log}. Never throws, even if {@code log} does. */
    public static void runSafely(Runnable task, Consumer<Throwable> log) {
        try {
            task.run();
        } catch (Throwable e) {
            try {
                log.accept(e);
            } catch (Throwable ignored) {
                // With a full heap, reporting a failure fails too.
            }
        }
    }

    /** Runs {@code task} {@linkplain #runSafely safely} after {@code delay}, and {@code period} after each run. */
    public static Future<?> repeat(
            ScheduledExecutorService timer, Duration delay, Duration period, Runnable task, Consumer<Throwable> log) {
        return timer.scheduleWithFixedDelay(() -> runSafely(task, log), delay.toNanos(), period.toNanos(), NANOSECONDS);
    }

    /**
     * Runs {@code task} once after {@code delay}, but retries every second while it throws {@link OutOfMemoryError}. A
     * task that passes work to an executor throws that error if the JVM cannot create a thread.
     */
    public static ScheduledTask scheduleWithRetry(ScheduledExecutorService timer, Duration delay, Runnable task) {
        ScheduledTask scheduledTask = new ScheduledTask();
        scheduledTask.start(timer, delay, task);
        return scheduledTask;
    }

    /**
     * Waits until {@code future} is done, and returns false if {@code timeout} elapses first. On an interrupt, returns
     * true and keeps the interrupt flag set.
     */
    public static boolean awaitDone(Future<?> future, Duration timeout) {
        try {
            future.get(timeout.toNanos(), NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        } catch (ExecutionException e) {
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** Returns whether {@code executor} terminates in time. On an interrupt, returns false and keeps the flag set. */
    public static boolean awaitTermination(ExecutorService executor, Duration timeout) {
        try {
            return executor.awaitTermination(timeout.toNanos(), NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
