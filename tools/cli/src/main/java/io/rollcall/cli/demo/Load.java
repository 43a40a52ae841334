package io.rollcall.cli.demo;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts calls at a constant rate, without waiting for earlier calls to complete. Waiting would hide slow responses
 * from the latency measurements, an error known as coordinated omission.
 *
 * <p><em>Concurrency:</em> one thread schedules the calls and a thread pool executes them. A latch counts the completed
 * calls.
 */
final class Load implements AutoCloseable {
    private static final int WORKERS = 16;

    private final Runnable call;
    private final int calls;
    private final Duration duration;
    private final CountDownLatch remainingCalls;
    private final AtomicInteger startedCalls = new AtomicInteger();
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService workers = Executors.newFixedThreadPool(WORKERS);

    /** Spreads {@code calls} evenly over {@code duration}. */
    Load(Runnable call, int calls, Duration duration) {
        this.call = call;
        this.calls = calls;
        this.duration = duration;
        this.remainingCalls = new CountDownLatch(calls);
    }

    void start() {
        scheduler.scheduleAtFixedRate(
                this::submitNextCall, 0, Math.max(1, duration.toNanos() / calls), TimeUnit.NANOSECONDS);
    }

    /** Waits up to {@code millis}, and returns whether all calls have completed. */
    boolean await(long millis) throws InterruptedException {
        return remainingCalls.await(millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
        workers.shutdownNow();
    }

    private void submitNextCall() {
        if (startedCalls.getAndIncrement() < calls) {
            workers.execute(this::runCall);
        }
    }

    private void runCall() {
        try {
            call.run();
        } finally {
            remainingCalls.countDown();
        }
    }
}
