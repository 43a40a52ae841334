package io.rollcall.loadbalancer.internal.text;

import org.jspecify.annotations.Nullable;

/** Prepares a message for use inside a sentence of another message, which has its own advice. */
public final class QuotedMessage {
    private QuotedMessage() {}

    /** Returns {@code message} without its {@code Next:} part and without its final period. */
    public static String of(@Nullable String message) {
        String description = String.valueOf(message).split(" Next: ", 2)[0];
        return description.endsWith(".") ? description.substring(0, description.length() - 1) : description;
    }
}
