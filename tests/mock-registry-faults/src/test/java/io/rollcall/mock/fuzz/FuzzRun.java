package io.rollcall.mock.fuzz;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs many conversations, some concurrently. The data sent depends only on the seed. */
final class FuzzRun implements AutoCloseable {
    private static final int CLIENTS = 32;
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int MAX_FAULTS = 20;

    private final ExecutorService clients = Executors.newFixedThreadPool(CLIENTS + 1);
    private final ScheduledExecutorService watchdog = Executors.newSingleThreadScheduledExecutor();
    private final Map<Integer, Integer> statuses = new TreeMap<>();
    private final ConcurrentLinkedQueue<String> faults = new ConcurrentLinkedQueue<>();
    private int closedWithoutResponse;
    private long slowestMillis;

    /** Returns the seed for one conversation of a run. */
    static long seedOf(long seed, int number) {
        return seed * 1_000_003 + number;
    }

    /** Runs the given range of conversations while a well-behaved client keeps calling the registry. */
    void converse(int port, long seed, int from, int to, HonestClient honestClient) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        Future<?> honestTask = clients.submit(() -> {
            while (!done.get()) {
                honestClient.renew();
                honestClient.assertListed();
            }
        });
        try {
            converse(port, seed, from, to);
        } finally {
            done.set(true);
            honestTask.get();
        }
    }

    private void converse(int port, long seed, int from, int to) throws Exception {
        AtomicInteger next = new AtomicInteger(from);
        List<Future<?>> tasks = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            tasks.add(clients.submit(() -> {
                for (int number = next.getAndIncrement(); number < to; number = next.getAndIncrement()) {
                    converse(port, seed, number);
                }
            }));
        }
        for (Future<?> task : tasks) {
            task.get();
        }
    }

    private void converse(int port, long seed, int number) {
        if (faults.size() >= MAX_FAULTS) {
            return;
        }
        Conversation conversation = Conversation.of(seedOf(seed, number));
        long start = System.nanoTime();
        Conversation.Outcome outcome = conversation.run(port, DEADLINE, watchdog);
        recordOutcome(outcome.statuses(), conversation.expectsResponse(), (System.nanoTime() - start) / 1_000_000);
        if (outcome.fault() != null) {
            faults.add("-Drollcall.fuzz.seed=" + seed + " -Drollcall.fuzz.only=" + number + ": " + outcome.fault()
                    + "\n" + conversation);
        }
    }

    private synchronized void recordOutcome(List<Integer> receivedStatuses, boolean expectsResponse, long millis) {
        receivedStatuses.forEach(status -> statuses.merge(status, 1, Integer::sum));
        slowestMillis = Math.max(slowestMillis, millis);
        closedWithoutResponse += expectsResponse && receivedStatuses.isEmpty() ? 1 : 0;
    }

    /** Returns the registry's faults that the run has found. */
    List<String> faults() {
        return List.copyOf(faults);
    }

    /** Returns the response counts by status, and the number of connections closed without a response. */
    @Override
    public synchronized String toString() {
        return "responses by status " + statuses + ", closed without any " + closedWithoutResponse
                + ", the slowest took " + slowestMillis + " ms";
    }

    @Override
    public void close() {
        clients.shutdownNow();
        watchdog.shutdownNow();
    }
}
