package io.rollcall.call;

import io.rollcall.model.Experimental;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a balanced call. An {@link AttemptSender} reads the target instance from this object and reports the
 * result to it. If the sender returns a reply without reporting a result, the attempt counts as successful.
 *
 * <p>Applications must not implement this interface.
 *
 * <p><em>Concurrency:</em> thread-safe. Any thread may report a result, and only the first result is used.
 *
 * @since 0.1
 */
public interface CallAttempt extends AutoCloseable {

    /** Returns the instance to call. */
    ServiceInstance instance();

    /**
     * Returns an immutable map of the headers to set on this attempt's request. If the attempt has a time limit, the
     * headers pass the remaining time to the instance.
     */
    Map<String, String> headers();

    /**
     * Returns how long the attempt may wait for the response headers, or null if there is no limit. The result is the
     * smallest of three limits: the policy's {@code attemptTimeout}, the policy's remaining {@code timeout}, and the
     * current {@link Deadline}. A blocking sender must set this timeout on its client. {@code callAsync} enforces the
     * timeout automatically.
     */
    @Nullable
    Duration timeout();

    /**
     * Reports that the HTTP response headers have arrived. The status determines the attempt's outcome and whether the
     * request is retried. Rollcall reads the headers {@code Retry-After}, {@code Content-Type},
     * {@value io.rollcall.http.RollcallHeaders#REQUESTS_IN_FLIGHT} and
     * {@value io.rollcall.http.RollcallHeaders#REFUSED}.
     *
     * @param headers returns the value of a response header, or null if it is absent; not used after this method
     *     returns
     */
    void responded(int status, Function<String, @Nullable String> headers);

    /** Reports that a response with the given status has arrived, without passing on its headers. */
    default void responded(int status) {
        responded(status, header -> null);
    }

    /**
     * Returns a shorter {@code Retry-After} value to put in the response, if another instance requested a shorter delay
     * during this call. Returns null if the response should stay unchanged. Call this method after the call has
     * completed.
     */
    @Nullable
    @Experimental
    String shorterRetryAfter();

    /**
     * Adds to the number of body bytes that this attempt has sent or received. The total is recorded when the attempt
     * is closed. The byte count is used only for metrics, which help to track the cost of cross-zone traffic.
     */
    void transferred(long bytes);

    /**
     * Reports that no response arrived or that the response body was truncated, and closes the attempt. Rollcall does
     * not verify this report. Use {@link AttemptFailure#NOT_SENT} only if you know that no request was sent, not even
     * before a redirect.
     *
     * @param cause the client's exception, which is included in the call's exception if the call fails
     */
    void failed(AttemptFailure failure, Throwable cause);

    /**
     * Keeps the attempt in flight until {@link #close()} is called. Use this method if the caller reads the response
     * body after the sender has returned.
     */
    void keepOpen();

    /** Completes the attempt. Calling this method is required only after {@link #keepOpen()}. */
    @Override
    void close();
}
