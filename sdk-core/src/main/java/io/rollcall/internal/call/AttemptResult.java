package io.rollcall.internal.call;

import io.rollcall.call.AttemptFailure;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The result of an attempt, as far as it matters for another attempt. */
public interface AttemptResult {
    /** The first status of a server's failure. */
    int SERVER_ERRORS = 500;

    /** The selection, which also knows the instances tried before. */
    Selection selection();

    boolean hasResponse();

    /** Whether the instance sent the response, rather than a cache or an interceptor of the client. */
    default boolean isFromInstance() {
        return true;
    }

    int status();

    /** The response's {@code Retry-After}, or null. */
    @Nullable
    Duration retryAfter();

    boolean isMarkedAsRefused();

    /** The outcome that follows from the response. */
    default Outcome outcome() {
        int status = status();
        return status < SERVER_ERRORS
                ? Outcome.ofStatus(status)
                : Outcome.ofStatus(status, retryAfter() != null || isMarkedAsRefused());
    }

    /** Whether the response proves that the instance began no work on the request: 429, or a marked 503. */
    default boolean isRefused() {
        return outcome() == Outcome.OVERLOADED && (status() < SERVER_ERRORS || isMarkedAsRefused());
    }

    /**
     * Whether the instance can have processed the request. It may have responded or refused before it received all of
     * it.
     */
    boolean isSent();

    /** Returns whether the instance may have processed the request. */
    default boolean mayHaveBeenProcessed() {
        return isSent() && (hasResponse() ? !isRefused() : kindOfFailure() != AttemptFailure.REFUSED);
    }

    /** The kind of failure of an attempt without a response. */
    AttemptFailure kindOfFailure();

    /** Whether no connection was made, so that the attempt caused no load on a server. */
    boolean isUnconnected();

    /** Why there is no response. */
    Throwable failure();
}
