package io.rollcall.benchmarks.simulator.scenario;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * The target range of a metric.
 *
 * @param least the lowest value that passes
 * @param most the highest value that passes
 */
public record Gate(double least, double most) {

    public static Gate atLeast(double least) {
        return new Gate(least, Double.POSITIVE_INFINITY);
    }

    public static Gate atMost(double most) {
        return new Gate(Double.NEGATIVE_INFINITY, most);
    }

    /** Returns the range from {@code least} to {@code most}, inclusive. */
    public static Gate between(double least, double most) {
        return new Gate(least, most);
    }

    /** Returns the range around {@code value} with the relative tolerance {@code share}. */
    public static Gate within(double share, double value) {
        return between(value * (1 - share), value * (1 + share));
    }

    boolean holds(double value) {
        return value >= least && value <= most;
    }

    @JsonValue
    @Override
    public String toString() {
        if (Double.isInfinite(least)) {
            return "<= " + number(most);
        }
        return Double.isInfinite(most) ? ">= " + number(least) : number(least) + " to " + number(most);
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.4g", value);
    }
}
