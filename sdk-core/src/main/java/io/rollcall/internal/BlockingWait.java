package io.rollcall.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Waits on the thread of a blocking call, which may belong to a {@link ForkJoinPool}.
 *
 * <p>{@link CompletableFuture#get()} is not suitable for that. It runs other tasks of the common pool while it waits,
 * so their calls would nest inside the waiting call. It also throws an exception once the pool has no spare thread
 * left. A plain latch would not let the pool add a thread, which the awaited work may need.
 *
 * <p><em>Concurrency:</em> thread-safe.
 */
public final class BlockingWait implements ForkJoinPool.ManagedBlocker {
    private final CountDownLatch completion = new CountDownLatch(1);
    private final long timeoutNanos;

    private BlockingWait(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** Waits until {@code event} or {@code stopSignal} completes or fails. */
    public static void awaitEither(CompletableFuture<?> event, CompletableFuture<?> stopSignal)
            throws InterruptedException {
        await(CompletableFuture.anyOf(event, stopSignal), Long.MAX_VALUE);
    }

    /** Waits until {@code event} completes or fails, or until the timeout expires. */
    public static void await(CompletableFuture<?> event, long timeoutNanos) throws InterruptedException {
        BlockingWait wait = new BlockingWait(timeoutNanos);
        event.whenComplete((value, failure) -> wait.completion.countDown());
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
