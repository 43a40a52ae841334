package io.rollcall.internal.discovery;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks one at a time and in order. Each task is submitted separately, so that the users of the underlying
 * executor take turns. This class is thread-safe.
 */
final class SerialExecutor implements Executor {
    private final Executor executor;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean running = new AtomicBoolean();

    SerialExecutor(Executor executor) {
        this.executor = executor;
    }

    /** Queues {@code task}. If no thread is available, the queue waits for the next call. */
    @Override
    public void execute(Runnable task) {
        queue.add(task);
        submitNext();
    }

    private void submitNext() {
        if (!queue.isEmpty() && running.compareAndSet(false, true)) {
            try {
                executor.execute(this::runNext);
            } catch (RejectedExecutionException | OutOfMemoryError e) {
                running.set(false);
            }
        }
    }

    private void runNext() {
        try {
            Runnable task = queue.poll();
            if (task != null) {
                task.run();
            }
        } finally {
            running.set(false);
            submitNext();
        }
    }
}
