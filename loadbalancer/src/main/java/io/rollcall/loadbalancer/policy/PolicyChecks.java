package io.rollcall.loadbalancer.policy;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Validates policy values. Each exception message names the invalid value and the expected range. */
final class PolicyChecks {
    /** The maximum duration, chosen so that sums of nanoseconds cannot overflow. */
    private static final Duration MAX_DURATION = Duration.ofDays(365);

    private PolicyChecks() {}

    static double requireShare(String name, double value) {
        return check(value >= 0 && value <= 1, name, value, "0.0 to 1.0");
    }

    static double requireAbove(String name, double value, double bound) {
        return check(value > bound, name, value, "> " + bound);
    }

    /** Checks that {@code value} lies strictly between the two bounds. */
    static double requireBetween(String name, double value, int min, int max) {
        return check(value > min && value < max, name, value, "above " + min + " and below " + max);
    }

    static int requireAtLeast(String name, int value, int min) {
        return check(value >= min, name, value, min + " or more");
    }

    static Duration requirePositive(String name, Duration value) {
        Objects.requireNonNull(value, name);
        return requireNotTooLong(name, check(!value.isNegative() && !value.isZero(), name, value, "> 0"));
    }

    static Duration requireNonNegative(String name, Duration value) {
        Objects.requireNonNull(value, name);
        return requireNotTooLong(name, check(!value.isNegative(), name, value, "0 or more"));
    }

    private static Duration requireNotTooLong(String name, Duration value) {
        return check(value.compareTo(MAX_DURATION) <= 0, name, value, "at most 365 days");
    }

    /** Checks that the upper bound is not less than the lower bound. */
    static void requireOrdered(String minName, Duration min, String maxName, Duration max) {
        String rule = minName + " " + DurationFormat.of(min) + " or more";
        requireNotTooLong(maxName, check(max.compareTo(min) >= 0, maxName, max, rule));
    }

    static String requireNonEmpty(String name, @Nullable String value) {
        String text = value == null ? "" : value;
        check(!text.isEmpty(), name, "\"\"", "not empty");
        return text;
    }

    private static <T> T check(boolean isValid, String name, T value, String rule) {
        if (!isValid) {
            String text = value instanceof Duration duration ? DurationFormat.of(duration) : String.valueOf(value);
            throw new IllegalArgumentException(name + ": " + text + " (expected: " + rule + ")");
        }
        return value;
    }
}
