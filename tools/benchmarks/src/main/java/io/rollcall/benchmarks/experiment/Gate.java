package io.rollcall.benchmarks.experiment;

import com.fasterxml.jackson.annotation.JsonValue;
import java.math.BigDecimal;
import java.math.MathContext;

/**
 * The target range of a result of a benchmark, an experiment or a simulation.
 *
 * @param min the lowest value that passes
 * @param max the highest value that passes
 */
public record Gate(double min, double max) {
    private static final MathContext DIGITS = new MathContext(6);

    public static Gate atLeast(double min) {
        return new Gate(min, Double.POSITIVE_INFINITY);
    }

    public static Gate atMost(double max) {
        return new Gate(Double.NEGATIVE_INFINITY, max);
    }

    /** Returns the range from {@code min} to {@code max}, inclusive. */
    public static Gate between(double min, double max) {
        return new Gate(min, max);
    }

    /** Returns the range around {@code value} with the relative tolerance {@code tolerance}. */
    public static Gate within(double tolerance, double value) {
        return between(value * (1 - tolerance), value * (1 + tolerance));
    }

    public boolean contains(double value) {
        return value >= min && value <= max;
    }

    @JsonValue
    @Override
    public String toString() {
        if (Double.isInfinite(min)) {
            return "<= " + formatNumber(max);
        }
        return Double.isInfinite(max) ? ">= " + formatNumber(min) : formatNumber(min) + " to " + formatNumber(max);
    }

    private static String formatNumber(double value) {
        return Double.isFinite(value)
                ? new BigDecimal(value, DIGITS).stripTrailingZeros().toPlainString()
                : Double.toString(value);
    }
}
