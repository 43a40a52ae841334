package io.rollcall.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Waits for a lookup on the thread of a blocking call, which may belong to a {@link ForkJoinPool}.
 *
 * <p>{@link CompletableFuture#get()} is not suitable for that. It runs other tasks of the common pool while it waits,
 * so their calls would nest inside the waiting call. It also throws an exception once the pool has no spare thread
 * left. This class lets the pool add a thread if it can, and otherwise blocks anyway.
 *
 * <p>Use this class only for a wait that always has a time limit. The awaited work may need the same pool, as the
 * stages of the JDK's HTTP client do. If all threads waited for such work without a limit, the pool would deadlock.
 *
 * <p><em>Concurrency:</em> thread-safe.
 */
public final class BlockingWait implements ForkJoinPool.ManagedBlocker {
    private final CountDownLatch completion = new CountDownLatch(1);
    private final long timeoutNanos;

    private BlockingWait(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** Waits until {@code event} or {@code stopSignal} completes or fails, or until the timeout expires. */
    public static void await(CompletableFuture<?> event, CompletableFuture<?> stopSignal, long timeoutNanos)
            throws InterruptedException {
        BlockingWait wait = new BlockingWait(timeoutNanos);
        CompletableFuture.anyOf(event, stopSignal).whenComplete((value, failure) -> wait.completion.countDown());
        try {
            ForkJoinPool.managedBlock(wait);
        } catch (RejectedExecutionException noSpareThread) {
            wait.block();
        }
    }

    @Override
    public boolean block() throws InterruptedException {
        completion.await(timeoutNanos, TimeUnit.NANOSECONDS);
        return true;
    }

    @Override
    public boolean isReleasable() {
        return completion.getCount() == 0;
    }
}
