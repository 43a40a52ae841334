package io.rollcall.loadbalancer.internal.retry;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * A histogram of recent call latencies. Percentiles are accurate to within 12.5%. After {@value #MAX_SAMPLES} samples,
 * all counts are halved, so that old latencies lose weight.
 *
 * <p><em>Concurrency:</em> this class is thread-safe. Recording uses atomic increments. A concurrently computed
 * percentile may miss the newest samples.
 */
public final class RecentLatencies {
    private static final int MAX_SAMPLES = 20_000;
    private static final int MIN_SAMPLES = 100;
    private static final int FRACTION_BITS = 3;
    private static final int BUCKETS = 64 << FRACTION_BITS;

    private final AtomicIntegerArray counts = new AtomicIntegerArray(BUCKETS);
    private final AtomicInteger total = new AtomicInteger();

    /** Records a call that took {@code nanos} nanoseconds. */
    public void record(long nanos) {
        counts.incrementAndGet(bucketOf(Math.max(1, nanos)));
        if (total.incrementAndGet() >= MAX_SAMPLES) {
            halveCounts();
        }
    }

    /**
     * Returns the latency at the given percentile in nanoseconds, or empty if there are fewer than 100 samples.
     *
     * @param percentile a fraction from 0 to 1, such as 0.95
     */
    public OptionalLong percentile(double percentile) {
        long sampleCount = 0;
        for (int i = 0; i < BUCKETS; i++) {
            sampleCount += counts.get(i);
        }
        if (sampleCount < MIN_SAMPLES) {
            return OptionalLong.empty();
        }
        long rank = (long) Math.ceil(percentile * sampleCount);
        long cumulativeCount = 0;
        for (int i = 0; i < BUCKETS; i++) {
            cumulativeCount += counts.get(i);
            if (cumulativeCount >= rank) {
                return OptionalLong.of(upperBound(i));
            }
        }
        return OptionalLong.of(upperBound(BUCKETS - 1));
    }

    private synchronized void halveCounts() {
        if (total.get() < MAX_SAMPLES) {
            return;
        }
        int remainingCount = 0;
        for (int i = 0; i < BUCKETS; i++) {
            remainingCount += counts.updateAndGet(i, count -> count / 2);
        }
        total.set(remainingCount);
    }

    /** Returns the bucket index, which consists of the value's binary exponent and its next three bits. */
    private static int bucketOf(long value) {
        int power = 63 - Long.numberOfLeadingZeros(value);
        long fraction = power >= FRACTION_BITS ? value >>> (power - FRACTION_BITS) : value << (FRACTION_BITS - power);
        return (power << FRACTION_BITS) | ((int) fraction & ((1 << FRACTION_BITS) - 1));
    }

    private static long upperBound(int bucket) {
        int power = bucket >>> FRACTION_BITS;
        long fraction = (bucket & ((1 << FRACTION_BITS) - 1)) + (1L << FRACTION_BITS) + 1;
        return power >= FRACTION_BITS ? fraction << (power - FRACTION_BITS) : fraction >>> (FRACTION_BITS - power);
    }
}
