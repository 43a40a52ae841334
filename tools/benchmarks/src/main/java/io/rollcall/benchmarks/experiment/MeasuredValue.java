package io.rollcall.benchmarks.experiment;

import org.jspecify.annotations.Nullable;

/**
 * A result of an experiment.
 *
 * @param experiment the name of the experiment
 * @param figure the name of the measured quantity
 * @param value the measured value
 * @param unit the unit of the value
 * @param floor the baseline value, or null if there is no baseline. The baseline is measured without Rollcall in the
 *     same run.
 * @param ratio the value divided by the baseline, or null
 * @param target the allowed range, such as {@code <= 1.03}, or null. If there is a baseline, the range applies to
 *     {@code ratio} instead of {@code value}.
 * @param pass whether the target is met
 */
public record MeasuredValue(
        String experiment,
        String figure,
        double value,
        String unit,
        @Nullable Double floor,
        @Nullable Double ratio,
        @Nullable Gate target,
        boolean pass) {

    /** Creates a result without a target. */
    public static MeasuredValue reported(String figure, double value, String unit) {
        return new MeasuredValue("", figure, value, unit, null, null, null, true);
    }

    /** Creates a result whose value must not exceed {@code max}. */
    public static MeasuredValue atMost(double max, String figure, double value, String unit) {
        return reported(figure, value, unit).withTarget(Gate.atMost(max), value);
    }

    /** Creates a result whose value must be at least {@code min}. */
    public static MeasuredValue atLeast(double min, String figure, double value, String unit) {
        return reported(figure, value, unit).withTarget(Gate.atLeast(min), value);
    }

    /** Returns a copy with the given experiment name. */
    public MeasuredValue withExperiment(String experimentName) {
        return new MeasuredValue(experimentName, figure, value, unit, floor, ratio, target, pass);
    }

    /** Returns a copy with the given baseline. */
    public MeasuredValue withBaseline(double baseline) {
        return new MeasuredValue(experiment, figure, value, unit, baseline, value / baseline, null, true);
    }

    /** Returns a copy whose ratio to the baseline must not exceed {@code maxRatio}. */
    public MeasuredValue atMost(double maxRatio) {
        return withRatioTarget(Gate.atMost(maxRatio));
    }

    /** Returns a copy whose ratio to the baseline must be at least {@code minRatio}. */
    public MeasuredValue atLeast(double minRatio) {
        return withRatioTarget(Gate.atLeast(minRatio));
    }

    private MeasuredValue withRatioTarget(Gate gate) {
        if (ratio == null) {
            throw new IllegalStateException(
                    figure + ": cannot set a target for the ratio, because there is no baseline");
        }
        return withTarget(gate, ratio);
    }

    private MeasuredValue withTarget(Gate gate, double checkedValue) {
        return new MeasuredValue(experiment, figure, value, unit, floor, ratio, gate, gate.contains(checkedValue));
    }
}
