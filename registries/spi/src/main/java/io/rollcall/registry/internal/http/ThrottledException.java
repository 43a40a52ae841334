package io.rollcall.registry.internal.http;

import io.rollcall.registry.RegistryException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The cause of a failure whose status is a sign of overload, such as 429. */
public final class ThrottledException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final long MAX_DELAY_SECONDS = 8;

    private final long seconds;
    private final boolean asksToWait;

    /** Creates the exception. If {@code retryAfter} is not a number of seconds, the delay is one second. */
    public ThrottledException(int status, String retryAfter) {
        super("The registry is limiting requests");
        boolean hasDelay = retryAfter.matches("[0-9]{1,18}");
        this.seconds = hasDelay ? Math.max(1, Long.parseLong(retryAfter)) : 1;
        this.asksToWait = hasDelay && status == TOO_MANY_REQUESTS;
    }

    /** Returns {@code failure}, with this kind of exception as its cause if {@code status} is 429. */
    public static RegistryException attachTo(RegistryException failure, int status, @Nullable String retryAfter) {
        return status == TOO_MANY_REQUESTS
                ? new RegistryException(
                        failure.kind(),
                        String.valueOf(failure.getMessage()),
                        new ThrottledException(status, String.valueOf(retryAfter)))
                : failure;
    }

    /**
     * Returns the delay if a 429 response with a {@code Retry-After} of at most 8 seconds led to {@code failure},
     * directly or by opening a circuit breaker.
     */
    public static Optional<Duration> findRequestedDelay(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ThrottledException e && e.asksToWait && e.seconds <= MAX_DELAY_SECONDS) {
                return Optional.of(e.retryDelay());
            }
        }
        return Optional.empty();
    }

    /** Returns the delay that the server asked for, limited to the range from 1 to 8 seconds. */
    public Duration retryDelay() {
        return Duration.ofSeconds(Math.min(seconds, MAX_DELAY_SECONDS));
    }
}
