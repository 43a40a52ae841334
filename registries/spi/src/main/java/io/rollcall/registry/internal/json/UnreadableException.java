package io.rollcall.registry.internal.json;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when external content has an unexpected format. The message gives the reason and is safe to log. */
public final class UnreadableException extends IOException {
    private final @Nullable String advice;

    /**
     * Creates an exception.
     *
     * @param message the reason, without a trailing period
     */
    public UnreadableException(String message) {
        this(message, null);
    }

    /** Creates an exception with advice for the user, as a full sentence. */
    UnreadableException(String message, @Nullable String advice) {
        super(message);
        this.advice = advice;
    }

    /** Returns the next step for the user, if the content may be valid and the cause is local. */
    public Optional<String> advice() {
        return Optional.ofNullable(advice);
    }
}
