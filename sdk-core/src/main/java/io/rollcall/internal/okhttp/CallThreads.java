package io.rollcall.internal.okhttp;

import io.rollcall.internal.runtime.SdkThreads;
import io.rollcall.internal.timer.CallTimer;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the asynchronous calls of the built-in clients, and the application's callbacks. Each task gets a new thread, so
 * that it inherits the thread-locals of its own caller, such as a tenant.
 *
 * <p>That thread is normally virtual, because a new platform thread doubles the CPU time of a call. But callbacks that
 * compute can occupy all carriers, and so can the application's own virtual threads. A task that finds no carrier
 * therefore starts on a platform thread instead. A task that has started cannot move, so after a long stall, tasks
 * prefer platform threads for some minutes.
 *
 * <p><em>Concurrency:</em> thread-safe. If both threads of a task start, the first one runs it. A race can exceed a
 * limit by a few threads.
 */
final class CallThreads implements Executor {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /** Longer than a new JVM occupies the carriers while it loads classes. */
    private static final long LONG_STALL_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long PREFERENCE_NANOS = Duration.ofMinutes(5).toNanos();
    private static final int MAX_PREFERRED_THREADS = 64;
    private static final int MAX_THREADS = 4_096;

    /** The limit grows with the stall, so that a burst of calls during a short stall adds few platform threads. */
    private static final long STALL_NANOS_PER_THREAD = Duration.ofMillis(2).toNanos();

    private final ThreadFactory virtualFactory;
    private final ThreadFactory platformFactory;
    private final TimeSource time;
    private final AtomicInteger platformThreads = new AtomicInteger();
    private volatile long lastVirtualStartNanos;
    private volatile long preferenceEndNanos;
    private volatile boolean closed;

    CallThreads(ThreadFactory virtualFactory, ThreadFactory platformFactory, TimeSource time) {
        this.virtualFactory = virtualFactory;
        this.platformFactory = platformFactory;
        this.time = time;
        this.lastVirtualStartNanos = time.nanoTime();
        this.preferenceEndNanos = lastVirtualStartNanos;
    }

    @Override
    public void execute(Runnable task) {
        if (closed) {
            SdkThreads.onRejected(task);
        } else {
            new PendingTask(task).start();
        }
    }

    /** Rejects later tasks. */
    void close() {
        closed = true;
    }

    private final class PendingTask {
        private final Runnable task;
        private final long submitNanos = time.nanoTime();
        private final CompletableFuture<Void> claim = new CompletableFuture<>();

        /** A thread inherits when it is created, and costs little until it starts. */
        private final Thread platformThread = platformFactory.newThread(this::runOnPlatformThread);

        PendingTask(Runnable task) {
            this.task = task;
        }

        void start() {
            if (submitNanos - preferenceEndNanos >= 0 || !tryStartPlatformThread(MAX_PREFERRED_THREADS)) {
                CallTimer.scheduleTimeout(claim, CHECK_INTERVAL, this::checkStall);
                virtualFactory.newThread(this::runOnVirtualThread).start();
            }
        }

        private void checkStall() {
            long stallNanos = stallNanos(time.nanoTime());
            long limit = Math.min(MAX_THREADS, stallNanos / STALL_NANOS_PER_THREAD);
            if (stallNanos < CHECK_INTERVAL.toNanos() || !tryStartPlatformThread(limit)) {
                CallTimer.scheduleTimeout(claim, CHECK_INTERVAL, this::checkStall);
            }
        }

        /** Returns how long this task has waited while no other task started. A queue that moves is no stall. */
        private long stallNanos(long now) {
            return Math.min(now - submitNanos, now - lastVirtualStartNanos);
        }

        private boolean tryStartPlatformThread(long limit) {
            if (platformThreads.get() >= limit) {
                return false;
            }
            platformThreads.incrementAndGet();
            try {
                platformThread.start();
                return true;
            } catch (OutOfMemoryError _) { // The JVM cannot create a thread.
                platformThreads.decrementAndGet();
                return false;
            }
        }

        private void runOnVirtualThread() {
            long now = time.nanoTime();
            if (stallNanos(now) >= LONG_STALL_NANOS) {
                preferenceEndNanos = now + PREFERENCE_NANOS;
            }
            lastVirtualStartNanos = now;
            runIfFirst();
        }

        private void runOnPlatformThread() {
            try {
                runIfFirst();
            } finally {
                platformThreads.decrementAndGet();
            }
        }

        private void runIfFirst() {
            if (claim.complete(null)) {
                task.run();
            }
        }
    }
}
