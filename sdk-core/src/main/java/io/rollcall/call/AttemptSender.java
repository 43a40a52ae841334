package io.rollcall.call;

import org.jspecify.annotations.Nullable;

/**
 * A function that sends one attempt of a call with the application's own client. Rollcall invokes the sender once per
 * attempt, and the attempts of a call do not overlap.
 *
 * @param <R> the type of the reply, or a {@link java.util.concurrent.CompletionStage} of the reply for non-blocking
 *     clients
 * @since 0.1
 */
@FunctionalInterface
public interface AttemptSender<R extends @Nullable Object> {

    /**
     * Sends the request to the attempt's instance and returns the reply. If the sender
     * {@linkplain CallAttempt#responded reports} a retryable status, Rollcall may make another attempt. When Rollcall
     * discards a reply that is {@link AutoCloseable}, it closes the reply.
     *
     * @throws Exception if the client fails. Rollcall classifies the failure by the exception's type and causes. To
     *     classify the failure yourself, call {@link CallAttempt#failed} before throwing.
     */
    R send(CallAttempt attempt) throws Exception;
}
