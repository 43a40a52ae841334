package io.rollcall.internal.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies OkHttp's exceptions. Two of them have texts only: the type for a refused stream is in a package that is
 * not exported, and for a call out of time there is none.
 */
final class OkHttpFailures {
    private static final String STREAM_RESET = "stream was reset: ";

    /** OkHttp's text for the streams of an HTTP/2 connection that the other side ends without a reason. */
    private static final String ENDED_CONNECTION = STREAM_RESET + "CANCEL";

    private OkHttpFailures() {}

    /** Returns whether a connect, read or write operation timed out. */
    static boolean isTimeout(IOException e) {
        return e instanceof SocketTimeoutException;
    }

    /**
     * Returns whether the caller's thread was interrupted or OkHttp's call timeout expired. An interrupt closes the
     * socket, which can cause any kind of exception.
     */
    static boolean isInterrupted(IOException e) {
        return e instanceof InterruptedIOException
                ? !isTimeout(e)
                : Thread.currentThread().isInterrupted();
    }

    /** Returns whether OkHttp's call timeout expired. */
    static boolean isOutOfTime(IOException e) {
        return isInterrupted(e) && "timeout".equals(e.getMessage());
    }

    /** Creates the exception for a request that was cancelled because of a timeout, with {@code e} as the cause. */
    static IOException timeout(@Nullable String message, IOException e) {
        IOException timeout = new SocketTimeoutException(message);
        timeout.initCause(e);
        return timeout;
    }

    /**
     * Returns whether the server refused the HTTP/2 stream without processing the request. If the connection closes
     * while the body is being written, the refusal may appear as a suppressed exception.
     */
    static boolean isRefusedStream(IOException e) {
        return isRefusal(e) || Stream.of(e.getSuppressed()).anyMatch(OkHttpFailures::isRefusal);
    }

    private static boolean isRefusal(Throwable e) {
        return (STREAM_RESET + "REFUSED_STREAM").equals(e.getMessage());
    }

    /** Returns whether the failure is consistent with the server closing an idle connection. */
    static boolean isLostConnection(IOException e) {
        boolean otherReset = String.valueOf(e.getMessage()).startsWith(STREAM_RESET)
                && !isRefusedStream(e)
                && !ENDED_CONNECTION.equals(e.getMessage());
        return !(e instanceof InterruptedIOException || e instanceof ProtocolException || otherReset);
    }
}
