package com.example;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Repeats a call on several threads until it is closed, and collects the failures. */
final class Load implements AutoCloseable {
    private static final int THREADS = 8;

    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final AtomicInteger startedCalls = new AtomicInteger();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    interface Call {
        void send(int number) throws Exception;
    }

    Load(Call call) {
        for (int i = 0; i < THREADS; i++) {
            threads.execute(() -> repeat(call));
        }
    }

    private void repeat(Call call) {
        while (!threads.isShutdown()) {
            try {
                call.send(startedCalls.incrementAndGet());
            } catch (Exception | AssertionError e) {
                failures.add(e);
            }
        }
    }

    void awaitMoreCalls(int count) {
        int total = startedCalls.get() + count;
        await().atMost(Duration.ofMinutes(1)).until(() -> startedCalls.get() >= total);
    }

    /** Waits for the running calls, and returns the failures of all calls. */
    List<Throwable> stop() {
        close();
        System.out.println(failures.size() + " of " + startedCalls + " calls failed");
        return failures;
    }

    @Override
    public void close() {
        threads.close();
    }
}
