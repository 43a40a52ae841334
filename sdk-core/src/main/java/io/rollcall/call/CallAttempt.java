package io.rollcall.call;

import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a call: what its {@link AttemptSender} needs to know, and what it can tell. An attempt without a
 * report succeeded if the sender returned a reply.
 *
 * <p>Implemented by the SDK only. Threadsafe: reports may come on any thread, and only the first result counts.
 *
 * @since 0.1
 */
public interface CallAttempt extends AutoCloseable {

    /** The instance to call. */
    ServiceInstance instance();

    /**
     * Headers to set on this attempt's request, by name: how long the caller still waits, if that is limited.
     * Immutable.
     */
    Map<String, String> headers();

    /**
     * Returns how long the attempt may wait for the response headers, or null if there is no limit. This is the
     * policy's {@code attemptTimeout}, the rest of its {@code timeout}, or the time until the current {@link Deadline},
     * whichever is shortest. A blocking sender must set it on its client. {@code callAsync} enforces it by itself.
     */
    @Nullable
    Duration timeout();

    /**
     * An HTTP response began. Its status decides the outcome and whether there is another attempt; the headers
     * {@code Retry-After}, {@code Content-Type}, {@value io.rollcall.http.RequestsInFlight#HEADER} and
     * {@value io.rollcall.http.RefusedRequest#HEADER} are read.
     *
     * @param headers returns the value of a response header, or null; only called during this method
     */
    void responded(int status, Function<String, @Nullable String> headers);

    /** A response with this status began, whose headers do not matter. */
    default void responded(int status) {
        responded(status, header -> null);
    }

    /**
     * The value of the header {@code Retry-After} that the call's response should have instead of its own, because
     * another instance asked for a shorter wait; null to leave the response as it is. Known when the call is over.
     */
    @Nullable
    String shorterRetryAfter();

    /**
     * Bytes of a body were sent or received, since the last time that this was called. Only for metrics: clouds charge
     * for what crosses zones. Counted when the attempt ends.
     */
    void transferred(long bytes);

    /**
     * Reports that there is no response, or that its body broke off, and ends the attempt. Rollcall trusts this report.
     * Use {@link AttemptFailure#NOT_SENT} only if you know that nothing was sent, also before a redirect.
     *
     * @param cause the client's exception; if the call fails, its exception includes this one
     */
    void failed(AttemptFailure failure, Throwable cause);

    /**
     * Keeps the attempt in flight after its sender returned, until it is {@linkplain #close() closed}: the caller will
     * read the response's body.
     */
    void keepOpen();

    /** Ends the attempt. Only needed after {@link #keepOpen()}. */
    @Override
    void close();
}
