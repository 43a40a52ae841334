package io.rollcall.benchmarks.simulator.scenario;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.rollcall.benchmarks.experiment.Gate;
import java.math.BigDecimal;
import java.math.MathContext;
import org.jspecify.annotations.Nullable;

/**
 * A metric that a scenario measures.
 *
 * @param metric the name and unit, such as {@code p99 ms}
 * @param value the measured value
 * @param gate the required range, or null if the metric has no target
 */
public record Figure(String metric, double value, @Nullable Gate gate) {
    private static final MathContext DIGITS = new MathContext(5);

    /** Rounds the value to five significant digits. */
    public Figure {
        value = Double.isFinite(value) ? new BigDecimal(value).round(DIGITS).doubleValue() : value;
    }

    /** Creates a metric without a target. */
    public static Figure of(String metric, double value) {
        return new Figure(metric, value, null);
    }

    /** Returns a copy with the given target. */
    public Figure withGate(Gate target) {
        return new Figure(metric, value, target);
    }

    /**
     * Returns a copy with the given target if {@code applies} is true. Returns this metric unchanged if {@code applies}
     * is false.
     */
    public Figure withGate(boolean applies, Gate target) {
        return applies ? withGate(target) : this;
    }

    /** Returns true if the value meets its target, or if there is no target. */
    @JsonProperty("pass")
    public boolean passes() {
        return gate == null || gate.contains(value);
    }
}
