package io.rollcall.benchmarks.simulator.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A counter for each second of a simulation. This class is not thread-safe. */
public final class Timeline {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private long[] counts = new long[64];
    private int length;

    void increment(long timeNanos) {
        int index = (int) (timeNanos / NANOS_PER_SECOND);
        if (index >= counts.length) {
            counts = Arrays.copyOf(counts, Math.max(index + 1, counts.length * 2));
        }
        length = Math.max(length, index + 1);
        counts[index]++;
    }

    /** Returns the count for the second with the given index. */
    public long at(int index) {
        return index < length ? counts[index] : 0;
    }

    public long total() {
        return Arrays.stream(counts).sum();
    }

    /** Returns the sum of the counts from {@code from} (inclusive) to {@code to} (exclusive). */
    public long between(Duration from, Duration to) {
        long sum = 0;
        for (int i = (int) from.toSeconds(); i < Math.min(length, to.toSeconds()); i++) {
            sum += counts[i];
        }
        return sum;
    }

    /**
     * Returns the ratio of this timeline's count to the count in {@code total}, for each second. The result has as many
     * elements as {@code total} has seconds.
     */
    public List<Double> shareOf(Timeline total) {
        List<Double> shares = new ArrayList<>();
        for (int i = 0; i < total.length; i++) {
            shares.add(total.counts[i] == 0 ? 0.0 : (double) at(i) / total.counts[i]);
        }
        return shares;
    }
}
