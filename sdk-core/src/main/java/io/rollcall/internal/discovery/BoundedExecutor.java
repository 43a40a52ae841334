package io.rollcall.internal.discovery;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An executor that runs at most {@code limit} tasks concurrently on another executor. Further tasks wait in FIFO order.
 * If a task throws an exception, the exception is logged and the next task runs.
 *
 * <p><em>Concurrency:</em> this object's monitor guards the queue and the count of running tasks. Tasks run outside the
 * monitor.
 */
final class BoundedExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(BoundedExecutor.class);

    private final Executor executor;
    private final int limit;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    BoundedExecutor(Executor executor, int limit) {
        this.executor = executor;
        this.limit = limit;
    }

    /**
     * Runs or queues {@code task}.
     *
     * @throws RejectedExecutionException if the underlying executor is shut down
     */
    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (running == limit) {
                waiting.add(task);
                return;
            }
            running++;
        }
        submit(task);
    }

    private void submit(Runnable task) {
        try {
            executor.execute(() -> run(task));
        } catch (RejectedExecutionException e) {
            synchronized (this) {
                running--;
                waiting.clear();
            }
            throw e;
        } catch (Error e) { // No thread could be created. The queued tasks stay queued until the executor accepts
            // another task.
            synchronized (this) {
                running--;
            }
            throw e;
        }
    }

    /**
     * Runs one task, and then submits the next queued task to the underlying executor. Running all queued tasks in a
     * loop would keep the thread from other users of that executor.
     */
    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.warn("A discovery task failed; continuing with the next task.", e);
        } finally {
            runNext();
        }
    }

    private void runNext() {
        Runnable next = nextOrRelease();
        try {
            if (next != null) {
                submit(next);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropping queued tasks because the executor is shut down.", e);
        }
    }

    private synchronized @Nullable Runnable nextOrRelease() {
        Runnable next = waiting.poll();
        running -= next == null ? 1 : 0;
        return next;
    }
}
