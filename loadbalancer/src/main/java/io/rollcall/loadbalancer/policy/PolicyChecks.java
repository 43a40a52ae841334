package io.rollcall.loadbalancer.policy;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Validates policy values. Each exception message names the invalid value and the expected range. */
final class PolicyChecks {
    /** The maximum duration, chosen so that sums of nanoseconds cannot overflow. */
    private static final Duration LONGEST = Duration.ofDays(365);

    private PolicyChecks() {}

    static double share(String name, double value) {
        return check(value >= 0 && value <= 1, name, value, "0.0 to 1.0");
    }

    static double above(String name, double value, double bound) {
        return check(value > bound, name, value, "> " + bound);
    }

    /** Checks that {@code value} lies strictly between the two bounds. */
    static double between(String name, double value, int least, int most) {
        return check(value > least && value < most, name, value, "above " + least + " and below " + most);
    }

    static int atLeast(String name, int value, int least) {
        return check(value >= least, name, value, least + " or more");
    }

    static Duration positive(String name, Duration value) {
        Objects.requireNonNull(value, name);
        return notTooLong(name, check(!value.isNegative() && !value.isZero(), name, value, "> 0"));
    }

    static Duration notNegative(String name, Duration value) {
        Objects.requireNonNull(value, name);
        return notTooLong(name, check(!value.isNegative(), name, value, "0 or more"));
    }

    private static Duration notTooLong(String name, Duration value) {
        return check(value.compareTo(LONGEST) <= 0, name, value, "at most 365 days");
    }

    /** Checks that the upper bound is not less than the lower bound. */
    static void requireOrdered(String leastName, Duration least, String mostName, Duration most) {
        notTooLong(
                mostName,
                check(
                        most.compareTo(least) >= 0,
                        mostName,
                        most,
                        leastName + " " + DurationFormat.of(least) + " or more"));
    }

    static String notEmpty(String name, @Nullable String value) {
        String text = value == null ? "" : value;
        check(!text.isEmpty(), name, "\"\"", "not empty");
        return text;
    }

    private static <T> T check(boolean holds, String name, T value, String rule) {
        if (!holds) {
            String text = value instanceof Duration duration ? DurationFormat.of(duration) : String.valueOf(value);
            throw new IllegalArgumentException(name + ": " + text + " (expected: " + rule + ")");
        }
        return value;
    }
}
