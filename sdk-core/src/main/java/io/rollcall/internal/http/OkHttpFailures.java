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

    /** Connecting, or a single read or write, took too long. */
    static boolean isTimeout(IOException e) {
        return e instanceof SocketTimeoutException;
    }

    /**
     * The caller's thread was interrupted, or OkHttp's limit for the whole call was reached. The socket of an
     * interrupted thread is closed, which can cause any exception.
     */
    static boolean isInterrupted(IOException e) {
        return e instanceof InterruptedIOException
                ? !isTimeout(e)
                : Thread.currentThread().isInterrupted();
    }

    /** OkHttp's bound of the whole call was reached. */
    static boolean isOutOfTime(IOException e) {
        return isInterrupted(e) && "timeout".equals(e.getMessage());
    }

    /** The exception of a request that was cancelled because it took too long; {@code e} says how it ended. */
    static IOException timeout(@Nullable String message, IOException e) {
        IOException timeout = new SocketTimeoutException(message);
        timeout.initCause(e);
        return timeout;
    }

    /**
     * The instance has not begun to serve the request. While its body is written, the connection's end may be noticed
     * first; the refusal is then suppressed.
     */
    static boolean isRefusedStream(IOException e) {
        return isRefusal(e) || Stream.of(e.getSuppressed()).anyMatch(OkHttpFailures::isRefusal);
    }

    private static boolean isRefusal(Throwable e) {
        return (STREAM_RESET + "REFUSED_STREAM").equals(e.getMessage());
    }

    /** The other side may only have closed an idle connection. */
    static boolean isLostConnection(IOException e) {
        boolean otherReset = String.valueOf(e.getMessage()).startsWith(STREAM_RESET)
                && !isRefusedStream(e)
                && !ENDED_CONNECTION.equals(e.getMessage());
        return !(e instanceof InterruptedIOException || e instanceof ProtocolException || otherReset);
    }
}
