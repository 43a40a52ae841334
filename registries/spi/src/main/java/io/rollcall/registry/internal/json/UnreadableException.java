package io.rollcall.registry.internal.json;

import java.io.IOException;

/** Thrown when external content has an unexpected format. The message gives the reason and is safe to log. */
public final class UnreadableException extends IOException {
    /**
     * Creates an exception.
     *
     * @param message the reason, without a trailing period
     */
    public UnreadableException(String message) {
        super(message);
    }
}
