package io.rollcall.internal.runtime;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
    private final AtomicReference<@Nullable Thread> closer = new AtomicReference<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    public void once(Runnable close, Duration bound) {
        if (closer.get() == null) {
            begin(close);
        }
        if (closer.get() != Thread.currentThread()) {
            await(bound);
        }
    }

    private void begin(Runnable close) {
        Runnable all = () -> {
            try {
                close.run();
            } finally {
                closed.countDown();
            }
        };
        Thread thread = new Thread(all, "rollcall-close");
        thread.setDaemon(false);
        if (closer.compareAndSet(null, thread)) {
            try {
                thread.start();
            } catch (OutOfMemoryError e) { // No thread can be created, so close on the current thread.
                all.run();
            }
        }
    }

    private void await(Duration bound) {
        try {
            boolean ignored = closed.await(bound.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
