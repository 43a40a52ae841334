package io.rollcall.internal.failure;

import io.rollcall.call.AttemptFailure;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies and creates OkHttp's exceptions.
 *
 * <p>This is the only class that depends on OkHttp's exception messages. OkHttp has no exception type for a call
 * timeout or a cancellation, and it does not export the type for a reset stream. {@code ClientMessagesTest} fails if an
 * upgrade changes one of the messages.
 */
public final class OkHttpFailures {
    private static final String CALL_TIMEOUT = "timeout";
    private static final String CANCELED = "Canceled";
    private static final String STREAM_RESET = "stream was reset: ";
    private static final String REFUSED_STREAM = STREAM_RESET + "REFUSED_STREAM";

    /**
     * OkHttp fails a running request with this message if the server closes the HTTP/2 connection without an error
     * code.
     */
    private static final String CONNECTION_CLOSED = STREAM_RESET + "CANCEL";

    /** Maps OkHttp's exception messages to failures. These failures cannot be recognized by their exception type. */
    static final Map<String, AttemptFailure> BY_MESSAGE = Map.of(
            REFUSED_STREAM, AttemptFailure.REJECTED,
            CALL_TIMEOUT, AttemptFailure.TIMEOUT,
            CANCELED, AttemptFailure.CANCELLED);

    private OkHttpFailures() {}

    /** Creates the exception that OkHttp throws for a cancelled call. */
    public static IOException cancellation() {
        return new IOException(CANCELED);
    }

    /**
     * Returns whether {@code e} is the exception that OkHttp throws if a cancelled call has not returned a response.
     */
    public static boolean isCanceled(@Nullable Throwable e) {
        return e instanceof IOException && CANCELED.equals(e.getMessage());
    }

    /** Creates the exception that OkHttp throws when its call timeout expires. */
    public static IOException callTimeout(Throwable cause) {
        IOException timeout = new InterruptedIOException(CALL_TIMEOUT);
        timeout.initCause(cause);
        return timeout;
    }

    /** Returns whether a connect, read or write operation timed out. */
    public static boolean isTimeout(IOException e) {
        return e instanceof SocketTimeoutException;
    }

    /**
     * Returns whether the caller's thread was interrupted or OkHttp's call timeout expired. An interrupt closes the
     * socket, which can cause any kind of exception.
     */
    public static boolean isInterrupted(IOException e) {
        return e instanceof InterruptedIOException
                ? !isTimeout(e)
                : Thread.currentThread().isInterrupted();
    }

    /** Returns whether OkHttp's call timeout expired. */
    public static boolean isCallTimeout(IOException e) {
        return isInterrupted(e) && CALL_TIMEOUT.equals(e.getMessage());
    }

    /** Creates the exception for a request that was cancelled because of a timeout, with {@code e} as the cause. */
    public static IOException timeout(@Nullable String message, IOException e) {
        IOException timeout = new SocketTimeoutException(message);
        timeout.initCause(e);
        return timeout;
    }

    /**
     * Returns whether the server refused the HTTP/2 stream without processing the request. If the connection closes
     * while the body is being written, the refusal may appear as a suppressed exception.
     */
    public static boolean isRefusedStream(IOException e) {
        return isRefusal(e) || Stream.of(e.getSuppressed()).anyMatch(OkHttpFailures::isRefusal);
    }

    private static boolean isRefusal(Throwable e) {
        return REFUSED_STREAM.equals(e.getMessage());
    }

    /** Returns whether the failure could have been caused by the server closing an idle connection. */
    public static boolean isLostConnection(IOException e) {
        boolean otherReset = String.valueOf(e.getMessage()).startsWith(STREAM_RESET)
                && !isRefusedStream(e)
                && !CONNECTION_CLOSED.equals(e.getMessage());
        return !(e instanceof InterruptedIOException || e instanceof ProtocolException || otherReset);
    }
}
