package io.rollcall.internal.call;

import io.rollcall.call.CallAttempt;
import io.rollcall.loadbalancer.Selection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** An attempt with the additional operations that Rollcall's own integrations need. Implementations are thread-safe. */
public interface ManagedAttempt extends CallAttempt {
    /** Returns the attempt's selection, which also records the instances that were tried earlier. */
    Selection selection();

    /**
     * Stops the timeout of an asynchronous attempt, before the sender reports a response and completes its stage. If
     * the timeout expired between these two steps, the call would have no reply and could not retry either.
     *
     * @return false if the timer has already expired. The sender must then neither report a response nor complete its
     *     stage, which the call is about to cancel.
     */
    boolean stopTimer();

    /**
     * Ends the call after {@code response} has been garbage-collected, even if the attempt itself is still reachable.
     * Does nothing unless a response was reported. Call this method at most once.
     */
    void detectLeakOf(Object response);

    /**
     * Makes the attempt count as cancelled, and discards its latency. The attempt continues, and its response or
     * failure still decides the result of the call.
     */
    void ignoreOutcome();

    /** Reports that the client has given up before it asked for the body, so no instance can process the request. */
    void markUnsent();

    /** Reports that the client has given up before it had a connection, so even a POST may go to another instance. */
    void markUnconnected();

    /** Probes whether this attempt's instance accepts no connection. */
    CompletableFuture<Boolean> isSilent();

    /**
     * Probes another instance if the call has a retry left. If that instance accepts a connection, reserves it for the
     * retry, and calls {@code abort}, which returns whether it has ended this attempt.
     */
    CompletableFuture<?> moveIfPossible(BooleanSupplier abort);
}
