package io.rollcall.kubernetes;

import java.time.Duration;

/** The cause of a failure whose status is a sign of overload, such as 429. */
final class ThrottledException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final long MAX_DELAY_SECONDS = 8;

    private final Duration retryDelay;

    /** Creates the exception. If {@code retryAfter} is not a number of seconds, the delay is one second. */
    ThrottledException(String retryAfter) {
        super("The API server is limiting requests");
        long seconds = retryAfter.matches("[0-9]{1,18}") ? Long.parseLong(retryAfter) : 1;
        this.retryDelay = Duration.ofSeconds(Math.max(1, Math.min(seconds, MAX_DELAY_SECONDS)));
    }

    /** Returns the delay that the server asked for, limited to the range from 1 to 8 seconds. */
    Duration retryDelay() {
        return retryDelay;
    }
}
