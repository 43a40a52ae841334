package io.rollcall.spring.internal.call;

import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallAttempt;
import io.rollcall.internal.call.failure.ConnectErrors;
import io.rollcall.internal.call.failure.ConnectionFailures;
import io.rollcall.model.ServiceInstance;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * One attempt of a call: reported to Rollcall, and to the application's beans. Close it when the response was read.
 *
 * <p><em>Concurrency:</em> threadsafe; the first result counts.
 */
public final class SpringAttempt implements AutoCloseable {
    private final CallAttempt attempt;
    private final AttemptListener listener;
    private final AtomicBoolean complete = new AtomicBoolean();

    private volatile Body body = Body.UNKNOWN;

    /**
     * What the HTTP library did with the request's body. After a connection failure, this shows whether it was sent.
     */
    public enum Body {
        /** The body is empty, or Rollcall does not supply it. */
        UNKNOWN,

        /** The library has not asked for the body, so no instance can have processed the request. */
        UNTOUCHED,

        /** The library has taken at least part of the body, which it does only when it has a connection. */
        WRITTEN
    }

    SpringAttempt(CallAttempt attempt, AttemptListener listener) {
        this.attempt = attempt;
        attempt.keepOpen();
        this.listener = listener;
    }

    public ServiceInstance instance() {
        return attempt.instance();
    }

    /** Returns {@code url} with the scheme and address of this attempt's instance, and everything else unchanged. */
    public URI url(URI url) {
        return url(instance().secure() ? "https" : "http", url);
    }

    /** Returns {@code url} with the given scheme and the address of this attempt's instance. */
    public URI url(String scheme, URI url) {
        // Spring's UriComponentsBuilder would encode the query again, join slashes and reorder parameters.
        return URI.create(scheme + "://"
                + (url.getRawUserInfo() == null ? "" : url.getRawUserInfo() + "@")
                + instance().authority()
                + url.getRawPath()
                + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
    }

    /** Returns how long this attempt may wait for the response headers, or null if there is no limit. */
    public @Nullable Duration timeout() {
        return attempt.timeout();
    }

    /** Records what happened to the request's body. {@link Body#WRITTEN} is final. */
    public void body(Body state) {
        if (body != Body.WRITTEN) {
            body = state;
        }
    }

    /** Headers to set on this attempt's request, by name. */
    public Map<String, String> headers() {
        return attempt.headers();
    }

    /** The response began. */
    public void responded(int status, HttpHeaders headers) {
        attempt.responded(status, headers::getFirst);
        if (complete.compareAndSet(false, true)) {
            listener.responded(status, headers);
        }
    }

    /** Bytes of a body were sent or received. */
    public void transferred(long bytes) {
        attempt.transferred(bytes);
    }

    /**
     * Sets {@code Retry-After} of the call's response if another instance asked for a shorter wait than the last one.
     *
     * @param headers sets a header of the response
     */
    public void shortenWait(BiConsumer<String, String> headers) {
        String shorter = attempt.shorterRetryAfter();
        if (shorter != null) {
            headers.accept(HttpHeaders.RETRY_AFTER, shorter);
        }
    }

    /** Reports that the response's body broke off. */
    public void bodyFailed(Throwable cause) {
        attempt.failed(ConnectionFailures.of(cause), cause);
    }

    /** Reports that the client threw {@code cause}. Without evidence from the body, the SDK classifies it. */
    void failed(Throwable cause) {
        if (body != Body.UNKNOWN
                && ConnectionFailures.of(cause) == AttemptFailure.NOT_SENT
                && !ConnectErrors.isAboutOther(cause, instance())) {
            attempt.failed(body == Body.WRITTEN ? AttemptFailure.BROKEN : AttemptFailure.NOT_SENT, cause);
        }
        if (complete.compareAndSet(false, true)) {
            listener.failed(cause);
        }
    }

    /** Ends the attempt; without a result it was cancelled. */
    @Override
    public void close() {
        attempt.close();
        cancelled();
    }

    /** The SDK ended the attempt, or the caller. */
    void cancelled() {
        if (complete.compareAndSet(false, true)) {
            listener.failed(new CancellationException("The call was cancelled."));
        }
    }
}
