package io.rollcall.benchmarks.experiment;

import java.math.BigDecimal;
import java.util.function.DoublePredicate;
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
        @Nullable String target,
        boolean pass) {

    /** Creates a result without a target. */
    public static MeasuredValue reported(String figure, double value, String unit) {
        return new MeasuredValue("", figure, value, unit, null, null, null, true);
    }

    /** Creates a result whose value must not exceed {@code most}. */
    public static MeasuredValue atMost(double most, String figure, double value, String unit) {
        return new MeasuredValue("", figure, value, unit, null, null, "<= " + number(most), value <= most);
    }

    /** Creates a result whose value must be at least {@code least}. */
    public static MeasuredValue atLeast(double least, String figure, double value, String unit) {
        return new MeasuredValue("", figure, value, unit, null, null, ">= " + number(least), value >= least);
    }

    /** Returns a copy with the given experiment name. */
    public MeasuredValue of(String itsExperiment) {
        return new MeasuredValue(itsExperiment, figure, value, unit, floor, ratio, target, pass);
    }

    /** Returns a copy with the given baseline. */
    public MeasuredValue over(double least) {
        return new MeasuredValue(experiment, figure, value, unit, least, value / least, null, true);
    }

    /** Returns a copy whose ratio to the baseline must not exceed {@code highest}. */
    public MeasuredValue atMost(double highest) {
        return withTarget("<= " + number(highest), reached -> reached <= highest);
    }

    /** Returns a copy whose ratio to the baseline must be at least {@code lowest}. */
    public MeasuredValue atLeast(double lowest) {
        return withTarget(">= " + number(lowest), reached -> reached >= lowest);
    }

    private MeasuredValue withTarget(String range, DoublePredicate inRange) {
        if (ratio == null) {
            throw new IllegalStateException(
                    figure + ": cannot set a target for the ratio, because there is no baseline");
        }
        return new MeasuredValue(experiment, figure, value, unit, floor, ratio, range, inRange.test(ratio));
    }

    private static String number(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }
}
