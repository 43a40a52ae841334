package io.rollcall.internal;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import java.time.Duration;
import java.util.Objects;

/**
 * Validates durations that the user configures. The maximum is one year. This limit prevents an overflow when durations
 * are added as nanoseconds.
 */
public final class DurationChecks {
    private static final Duration MAX_DURATION = Duration.ofDays(365);

    private DurationChecks() {}

    /**
     * Returns {@code value} if it is positive and at most 365 days.
     *
     * @throws IllegalArgumentException if the value is out of range. The message starts with {@code name}.
     */
    public static Duration requirePositive(String name, Duration value) {
        Objects.requireNonNull(value, name);
        return requireValid(name, value, "> 0", !value.isNegative() && !value.isZero());
    }

    /**
     * Returns {@code value} if it is between zero and 365 days.
     *
     * @throws IllegalArgumentException if the value is out of range. The message starts with {@code name}.
     */
    public static Duration requireNonNegative(String name, Duration value) {
        Objects.requireNonNull(value, name);
        return requireValid(name, value, ">= 0", !value.isNegative());
    }

    private static Duration requireValid(String name, Duration value, String rule, boolean valid) {
        boolean tooLong = value.compareTo(MAX_DURATION) > 0;
        if (!valid || tooLong) {
            throw new IllegalArgumentException(name + ": " + DurationFormat.of(value) + " (expected: "
                    + (tooLong ? "at most 365 days" : rule) + ")");
        }
        return value;
    }
}
