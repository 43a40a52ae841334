package io.rollcall.model.internal;

import java.util.Objects;

/** Rejects null in variable arguments, such as the value of an environment variable that is not set. */
public final class NullChecks {
    private NullChecks() {}

    /** Throws a {@link NullPointerException} with {@code message} if the array or one of its elements is null. */
    public static void requireNoNulls(String[] values, String message) {
        for (String value : Objects.requireNonNull(values, message)) {
            Objects.requireNonNull(value, message);
        }
    }
}
