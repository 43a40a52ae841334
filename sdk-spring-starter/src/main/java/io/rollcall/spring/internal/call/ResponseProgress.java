package io.rollcall.spring.internal.call;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;

/**
 * Ends an attempt when its response body is complete, or when the application has dropped the response. This class is
 * thread-safe.
 *
 * <p>Only the response that the application receives may refer to this object, because its garbage collection reveals
 * the leak. The attempt cannot serve that purpose. HTTP libraries keep the callbacks of a request, and thereby its
 * attempt, for as long as they keep the connection or even the pool.
 */
public final class ResponseProgress {
    private static final long UNKNOWN_LENGTH = -1;

    private final SpringAttempt attempt;
    private final AtomicLong remainingBytes;

    /** Creates a progress without leak detection, for a gateway, which always closes its attempt. */
    ResponseProgress(SpringAttempt attempt) {
        this(attempt, UNKNOWN_LENGTH);
    }

    private ResponseProgress(SpringAttempt attempt, long length) {
        this.attempt = attempt;
        this.remainingBytes = new AtomicLong(length);
    }

    /**
     * Starts tracking the reported response of {@code attempt}. An empty body ends the attempt immediately.
     *
     * @param headers returns the first value of a response header, or null
     */
    public static ResponseProgress track(
            SpringAttempt attempt, HttpMethod method, int status, Function<String, @Nullable String> headers) {
        long length = findBodyLength(method, status, headers);
        ResponseProgress progress = new ResponseProgress(attempt, length);
        if (length == 0) {
            attempt.close();
        } else {
            attempt.detectLeakOf(progress);
        }
        return progress;
    }

    /** Follows RFC 9112, section 6.3. */
    private static long findBodyLength(HttpMethod method, int status, Function<String, @Nullable String> headers) {
        if (method.equals(HttpMethod.HEAD)
                || status == HttpStatus.NO_CONTENT.value()
                || status == HttpStatus.NOT_MODIFIED.value()) {
            return 0;
        }
        String length = headers.apply(HttpHeaders.CONTENT_LENGTH);
        if (length == null || headers.apply(HttpHeaders.TRANSFER_ENCODING) != null) {
            return UNKNOWN_LENGTH;
        }
        try {
            return Long.parseLong(length);
        } catch (NumberFormatException e) {
            return UNKNOWN_LENGTH;
        }
    }

    /** Records that bytes were read. A reader that knows the length may never ask for the end of the stream. */
    void recordBytes(int count) {
        attempt.reportTransfer(count);
        if (remainingBytes.addAndGet(-count) == 0) {
            attempt.close();
        }
    }

    void onFailure(Throwable cause) {
        attempt.reportBodyFailure(cause);
    }

    void onEnd() {
        attempt.close();
    }
}
