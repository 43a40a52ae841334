package io.rollcall.mock.internal.check;

/** Precondition checks for method arguments. */
public final class Require {
    private Require() {}

    /**
     * Throws {@link IllegalArgumentException} with the message {@code name: value (expected: rule)} if the check fails.
     */
    public static void that(boolean holds, String name, Object value, String rule) {
        if (!holds) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + rule + ")");
        }
    }
}
