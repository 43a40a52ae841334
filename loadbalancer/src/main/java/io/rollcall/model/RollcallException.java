package io.rollcall.model;

import org.jspecify.annotations.Nullable;

/**
 * The base class of Rollcall's unchecked exceptions. Subclasses report runtime problems such as a missing instance, an
 * unresponsive registry or an invalid rule file.
 *
 * <p>Invalid arguments and API misuse cause an {@link IllegalArgumentException} or {@link IllegalStateException}
 * instead. A failed HTTP call throws an {@link java.io.IOException}, as it would without Rollcall.
 *
 * @since 0.1
 */
public abstract class RollcallException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message says what happened and what to do. */
    protected RollcallException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause, which may be null. */
    protected RollcallException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
