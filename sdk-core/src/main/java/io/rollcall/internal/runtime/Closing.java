package io.rollcall.internal.runtime;

import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs a close action exactly once. Every caller blocks until the action completes or the caller is interrupted.
 * Blocking every caller keeps the JVM from exiting while another thread is still closing.
 *
 * <p><b>Concurrency.</b> The action runs on a separate non-daemon thread that is never interrupted. Callers wait with a
 * timeout to avoid a deadlock, because the action may itself be waiting for the calling thread. For example, this can
 * happen if a listener calls {@code System.exit}.
 */
public final class Closing {
    private final AtomicReference<@Nullable Thread> closingThread = new AtomicReference<>();
    /** A wait for a {@code CompletableFuture} could run other tasks of the caller's {@code ForkJoinPool}. */
    private final FutureTask<?> closed = new FutureTask<>(() -> {}, true);

    public void runOnce(Runnable action, Duration timeout) {
        if (closingThread.get() == null) {
            startClosing(action);
        }
        if (closingThread.get() != Thread.currentThread()) {
            Tasks.awaitDone(closed, timeout);
        }
    }

    public boolean hasStarted() {
        return closingThread.get() != null;
    }

    private void startClosing(Runnable action) {
        Runnable task = () -> {
            try {
                action.run();
            } finally {
                closed.run();
            }
        };
        Thread thread = Thread.ofPlatform().daemon(false).name("rollcall-close").unstarted(task);
        if (closingThread.compareAndSet(null, thread)) {
            try {
                thread.start();
            } catch (OutOfMemoryError e) { // No thread can be created, so close on the current thread.
                task.run();
            }
        }
    }
}
