package io.rollcall.call;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.Nullable;

/**
 * A callback through which a {@link CallObserver} receives the result of one attempt. Rollcall reports the result once,
 * on any thread.
 *
 * @since 0.1
 */
@Experimental
public interface ObservedAttempt {
    /** A callback that ignores the result. */
    ObservedAttempt IGNORED = new ObservedAttempt() {};

    /**
     * Called when the response headers arrive.
     *
     * @param status the HTTP status, or 200 for other protocols
     */
    default void responded(int status) {}

    /**
     * Called when the attempt completes without a response.
     *
     * @param cause the failure, or null if the attempt was cancelled, for example because another attempt got a
     *     response first
     */
    default void failed(@Nullable Throwable cause) {}
}
