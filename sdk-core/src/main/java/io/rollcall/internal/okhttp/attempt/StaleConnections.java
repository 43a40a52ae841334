package io.rollcall.internal.okhttp.attempt;

import io.rollcall.internal.call.failure.OkHttpFailures;
import io.rollcall.internal.okhttp.request.HttpRequestContext;
import java.io.IOException;
import okhttp3.Response;

/**
 * Detects attempts that failed only because a pooled connection was stale. Such a failure does not count against the
 * instance, and the request is immediately sent on another connection. The request is resent only if it is safe to
 * retry or was certainly not processed.
 */
final class StaleConnections {
    private static final int REQUEST_TIMEOUT = 408;
    /** The maximum number of stale connections to try. A pool usually holds fewer connections to one instance. */
    private static final int MAX_STALE = 100;

    private StaleConnections() {}

    /** Returns whether {@code attempt} got no response because its connection was stale. */
    static boolean isStale(OkHttpAttempt attempt, IOException e, HttpCall call) {
        ProgressListener events = attempt.events();
        if (!events.hasConnection()
                || attempt.repeats() >= MAX_STALE
                || events.isCallersOwn(e)
                || call.isCancelled()
                || call.time().isMissed()) {
            return false;
        }
        boolean untouched = !events.isSent() && OkHttpFailures.isLostConnection(e);
        if (!events.hasReusedConnection()) {
            return untouched && attempt.repeats() == 0; // Even a new connection can be stale, because a server that is shutting down may accept it and then close it.
        }
        if (untouched) {
            return true;
        }
        if (OkHttpFailures.isRefusedStream(e)) {
            return attempt.repeats() == 0 && HttpRequestContext.hasReplayableBody(call.request());
        }
        return OkHttpFailures.isLostConnection(e) && HttpRequestContext.isRepeatable(call.request());
    }

    /**
     * Returns whether {@code response} is probably just the server's notice that it is closing an idle connection. Some
     * servers send 408 (Request Timeout) before they close a connection, and that response can race with a new request.
     * The result is true only for requests that are safe to retry, because the server may still have read the request.
     */
    static boolean isStale(OkHttpAttempt attempt, Response response, HttpCall call) {
        return response.code() == REQUEST_TIMEOUT
                && "close".equalsIgnoreCase(response.header("Connection"))
                && response.networkResponse() != null
                && attempt.events().hasReusedConnection()
                && attempt.repeats() == 0
                && HttpRequestContext.isRepeatable(call.request());
    }
}
