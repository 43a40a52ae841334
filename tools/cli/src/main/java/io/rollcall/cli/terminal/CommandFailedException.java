package io.rollcall.cli.terminal;

import org.jspecify.annotations.Nullable;

/** Thrown when a command fails. The command line prints the message as a single line. */
public final class CommandFailedException extends RuntimeException {
    /** Creates an exception. The message should say what failed, why, and what the user can do next. */
    public CommandFailedException(String message) {
        this(message, null);
    }

    public CommandFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
