package io.rollcall.benchmarks.overload;

import io.rollcall.benchmarks.machine.Spent;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * The CPU work of one request. The amount of work is fixed, so a cold JVM takes longer than a warm JVM.
 *
 * @param documents the number of documents to read and write
 */
record Work(int documents) {
    /** The minimum CPU time of a request in a warm JVM, in milliseconds. */
    static final double MIN_CPU_MILLIS = 5;

    private static final double MARGIN = 1.3;
    /** Enough for the JIT compiler to finish, as it does in the instances. */
    private static final int ROUNDS = 600;

    private static final int BATCH_SIZE = 500;
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String DOCUMENT = JSON.writeValueAsString(
            IntStream.range(0, 40).mapToObj(i -> "item " + i).toList());

    /**
     * Calibrates the work for this machine. Returns an amount of work that takes {@link #MIN_CPU_MILLIS} milliseconds.
     */
    static Work calibrate() {
        Work batch = new Work(BATCH_SIZE);
        long minNanos = Long.MAX_VALUE;
        for (int i = 0; i < ROUNDS; i++) {
            Spent initialUsage = Spent.now();
            batch.run();
            minNanos = Math.min(minNanos, Spent.now().since(initialUsage).cpuNanos());
        }
        return new Work((int) (MARGIN * MIN_CPU_MILLIS * 1e6 * BATCH_SIZE / minNanos));
    }

    /** Does the work and returns the length of the output. */
    int run() {
        int length = 0;
        for (int i = 0; i < documents; i++) {
            length += JSON.writeValueAsString(JSON.readTree(DOCUMENT)).length();
        }
        return length;
    }
}
