package io.rollcall.loadbalancer.internal.algorithm;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * An exponentially weighted moving average (EWMA) of one instance's latency, which reacts immediately to peaks. A
 * sample above the average replaces the average. A sample below the average lowers the average gradually. The more time
 * has passed since the previous sample, the more the average drops.
 *
 * <p><em>Concurrency:</em> this class is lock-free. Each sample atomically advances the timestamp, so no interval is
 * counted twice. The average is then updated by compare-and-set. The fields are padded to prevent false sharing.
 */
public final class LatencyAverage extends LatencyCell {
    /** The value of {@link #nanos()} before the first sample. */
    public static final double UNKNOWN = 0;

    /**
     * The average never drops below this value. An instance's cost is its average multiplied by its load, so an average
     * of 0 would hide any load.
     */
    private static final double MIN_NANOS = 1;

    private static final VarHandle NANOS;
    private static final VarHandle STAMP;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            NANOS = lookup.findVarHandle(LatencyCell.class, "nanos", double.class);
            STAMP = lookup.findVarHandle(LatencyCell.class, "stamp", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    @SuppressWarnings("unused")
    private long q0, q1, q2, q3, q4, q5, q6;

    /** Returns the average in nanoseconds, or {@link #UNKNOWN}. */
    public double nanos() {
        return (double) NANOS.getOpaque(this);
    }

    public void record(double sample, long now, double decayNanos) {
        double boundedSample = Math.max(MIN_NANOS, sample);
        if (nanos() == UNKNOWN) {
            STAMP.setVolatile(this, now);
            if (NANOS.compareAndSet(this, UNKNOWN, boundedSample)) {
                return;
            }
        }
        updateAverage(boundedSample, decayWeight(now, decayNanos));
    }

    /**
     * Records that a call took at least {@code sample} nanoseconds, for example because the call was cancelled. The
     * sample is used only if it exceeds the current average. If there is no average yet, the sample must exceed
     * {@code initialNanos} instead.
     */
    public void recordAtLeast(double sample, long now, double decayNanos, double initialNanos) {
        double average = nanos();
        if (sample > (average == UNKNOWN ? initialNanos : average)) {
            record(sample, now, decayNanos);
        }
    }

    /** Decays the average by the time since the last sample. */
    public void decay(long now, double decayNanos) {
        if (nanos() != UNKNOWN) {
            updateAverage(MIN_NANOS, decayWeight(now, decayNanos));
        }
    }

    private void updateAverage(double sample, double oldWeight) {
        double average;
        double newAverage;
        do {
            average = (double) NANOS.getVolatile(this);
            newAverage = sample >= average ? sample : sample + (average - sample) * oldWeight;
        } while (!NANOS.compareAndSet(this, average, newAverage));
    }

    /**
     * Returns the weight that the old average keeps, which is e^(−Δt/τ). Δt is the time since the last sample, and τ is
     * {@code decayNanos}. For small exponents, a Taylor series is faster than {@code Math.exp}.
     */
    private double decayWeight(long now, double decayNanos) {
        double x = advanceTimestamp(now) / decayNanos;
        return x < 1e-3 ? 1 - x + x * x / 2 : Math.exp(-x);
    }

    private long advanceTimestamp(long now) {
        long lastNanos = (long) STAMP.getVolatile(this);
        while (now - lastNanos > 0) {
            if (STAMP.compareAndSet(this, lastNanos, now)) {
                return now - lastNanos;
            }
            lastNanos = (long) STAMP.getVolatile(this);
        }
        return 0;
    }
}

/** Holds the fields of the average between the leading and the trailing padding. */
class LatencyCell extends LeadingPadding {
    volatile double nanos;
    volatile long stamp;
}
