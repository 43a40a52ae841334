package io.rollcall.internal.runtime;

import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Writes log lines in order, for threads that must not block. A log can block, for example if nobody reads a
 * container's output. The thread starts with the first line and exits when it is idle. This class is thread-safe.
 */
final class LogThread implements Executor, AutoCloseable {
    static final int MAX_WAITING_LINES = 1_000;

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final ThreadPoolExecutor executor;

    LogThread(ThreadFactory threads) {
        executor = new ThreadPoolExecutor(
                0,
                1,
                IDLE_TIMEOUT.toSeconds(),
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING_LINES),
                threads,
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Queues a task that writes a line. If the queue is full or this executor is closed, the task is dropped. */
    @Override
    public void execute(Runnable line) {
        try {
            executor.execute(line);
        } catch (OutOfMemoryError e) {
            // No thread can be created. The line stays queued until the next line starts the thread.
        }
    }

    /**
     * Waits briefly for the queued lines. The thread exits after the last line. It is never interrupted, because an
     * interrupt would close a file channel that the application's log writes to.
     */
    @Override
    public void close() {
        executor.shutdown();
        Tasks.awaitTermination(executor, CLOSE_TIMEOUT);
    }
}
