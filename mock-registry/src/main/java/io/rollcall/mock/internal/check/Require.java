package io.rollcall.mock.internal.check;

import java.time.Duration;
import java.util.Locale;

/** Precondition checks for method arguments. */
public final class Require {
    private Require() {}

    /**
     * Throws {@link IllegalArgumentException} with the message {@code name: value (expected: rule)} if the check fails.
     */
    public static void that(boolean condition, String name, Object value, String rule) {
        if (!condition) {
            throw new IllegalArgumentException(name + ": " + formatValue(value) + " (expected: " + rule + ")");
        }
    }

    /** Returns a value as a message shows it. A duration has the form of the settings, such as {@code 1m30s}. */
    public static String formatValue(Object value) {
        return value instanceof Duration
                ? value.toString().substring("PT".length()).toLowerCase(Locale.ROOT)
                : String.valueOf(value);
    }
}
