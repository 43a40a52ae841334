package io.rollcall.benchmarks.machine;

import java.time.Duration;
import java.util.Arrays;

/** A collection of durations in nanoseconds. This class is thread-safe. */
public final class Samples {
    private long[] nanos = new long[1_024];
    private int count;

    public synchronized void add(long sample) {
        if (count == nanos.length) {
            nanos = Arrays.copyOf(nanos, 2 * count);
        }
        nanos[count++] = sample;
    }

    /** Adds all samples of {@code other}, which must not be modified concurrently. */
    public synchronized void add(Samples other) {
        for (int i = 0; i < other.count; i++) {
            add(other.nanos[i]);
        }
    }

    public synchronized int count() {
        return count;
    }

    /** Returns the fraction of samples that do not exceed {@code limit}. */
    public synchronized double shareWithin(Duration limit) {
        return (double) Arrays.stream(nanos, 0, count)
                        .filter(sample -> sample <= limit.toNanos())
                        .count()
                / count;
    }

    public synchronized long sum() {
        return Arrays.stream(nanos, 0, count).sum();
    }

    /**
     * Returns a percentile in nanoseconds. For example, a {@code quantile} of 0.99 returns the p99.
     *
     * @throws IllegalStateException if there are no samples
     */
    public synchronized long percentile(double quantile) {
        if (count == 0) {
            throw new IllegalStateException("No samples were recorded.");
        }
        Arrays.sort(nanos, 0, count); // Sorting on every call is cheap, because the samples are usually sorted already.
        return nanos[Math.max(0, (int) Math.ceil(quantile * count) - 1)];
    }

    /** Returns a percentile in milliseconds. */
    public double millis(double quantile) {
        return percentile(quantile) / 1e6;
    }

    /** Returns a percentile in microseconds. */
    public double micros(double quantile) {
        return percentile(quantile) / 1e3;
    }
}
