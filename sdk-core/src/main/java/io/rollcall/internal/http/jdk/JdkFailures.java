package io.rollcall.internal.http.jdk;

import io.rollcall.http.ServiceCallException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** OkHttp's failures as the exceptions of the JDK's client. */
final class JdkFailures {
    private JdkFailures() {}

    static IOException of(IOException failure) {
        if (!(failure instanceof SocketTimeoutException)) {
            return failure;
        }
        Throwable cause = failure.getCause() instanceof ServiceCallException call ? call : failure;
        String message = String.valueOf(failure.getMessage());
        HttpTimeoutException timeout = cause instanceof ServiceCallException call
                        && call.reason() == ServiceCallException.Reason.CONNECT_FAILED
                ? new HttpConnectTimeoutException(message)
                : new HttpTimeoutException(message);
        timeout.initCause(cause);
        return timeout;
    }

    /** @param call what happened, or null if the request was not for a service */
    static HttpTimeoutException timedOut(Duration timeout, @Nullable ServiceCallException call) {
        HttpTimeoutException timedOut = new HttpTimeoutException(
                call == null ? "timeout: no response within " + timeout : String.valueOf(call.getMessage()));
        timedOut.initCause(call);
        return timedOut;
    }

    /** The cause of a failed call, as {@code send} throws it. */
    static IOException toThrow(@Nullable Throwable cause) {
        if (cause instanceof IOException failure) {
            return failure;
        }
        if (cause instanceof RuntimeException failure) {
            throw failure;
        }
        if (cause instanceof Error failure) {
            throw failure;
        }
        return new IOException(cause);
    }
}
