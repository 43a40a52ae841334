package io.rollcall.internal.okhttp.attempt;

import io.rollcall.internal.call.failure.OkHttpFailures;
import io.rollcall.internal.okhttp.request.CheckedBody;
import io.rollcall.internal.okhttp.request.HedgedRequest;
import io.rollcall.internal.okhttp.request.HiddenRetryAfter;
import io.rollcall.internal.okhttp.request.HostHeaderInterceptor;
import io.rollcall.internal.okhttp.request.HttpRequestContext;
import io.rollcall.internal.okhttp.request.Redirects;
import io.rollcall.internal.okhttp.request.ServiceHosts;
import io.rollcall.internal.okhttp.socket.InstanceSocket;
import io.rollcall.internal.okhttp.socket.InstanceSocketFactory;
import java.io.IOException;
import okhttp3.Connection;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;

/**
 * The network interceptor of balanced clients. The interceptor rejects stale connections and hides the response headers
 * that OkHttp would act on. One interceptor does both jobs, because each additional interceptor makes OkHttp copy the
 * chain on every call. Immutable.
 *
 * <p>OkHttp checks an HTTP/1.1 connection only after ten idle seconds, but servers may close connections sooner.
 * OkHttp's check also takes a millisecond. HTTP/2 connections have a reader thread that detects a closed connection
 * after a short delay. If a request's body may not be replayable, the request first waits until the reader thread has
 * processed pending data.
 */
public record ExchangeInterceptor(ServiceHosts hosts) implements Interceptor {
    @Override
    public Response intercept(Chain chain) throws IOException {
        Request request = HedgedRequest.toSend(chain.call(), chain.request());
        Connection connection = chain.connection();
        if (connection != null) {
            refuseStale(connection, request);
        }
        // Tomcat rejects a Host header with an underscore.
        Response response = request.url().host().indexOf('_') < 0
                ? chain.proceed(request)
                : HostHeaderInterceptor.proceed(chain, request);
        if (chain.call().isCanceled()) {
            // Close the response explicitly. If a call is cancelled while its request is being written, OkHttp does not
            // release the connection.
            response.close();
            throw OkHttpFailures.canceled();
        }
        return HiddenRetryAfter.hidden(Redirects.hidden(response, request, hosts), request);
    }

    /** Restores the response headers that were hidden from OkHttp. */
    static Response restored(Response response) {
        return HiddenRetryAfter.restored(Redirects.restored(response));
    }

    /**
     * Throws an exception if the server has closed the connection. The check is skipped for requests that are certainly
     * safe to retry. An interceptor may have replaced the body, so the body is inspected again here.
     */
    private static void refuseStale(Connection connection, Request request) throws IOException {
        boolean shared = InstanceSocketFactory.isShared(connection);
        boolean certain = CheckedBody.isKnownReplayable(request.body());
        if (shared && certain) {
            return;
        }
        InstanceSocket socket = InstanceSocket.of(connection);
        if (socket == null) {
            return;
        }
        if (shared) {
            socket.awaitReader();
        } else if (socket.wasIdle() && !(certain && HttpRequestContext.isRepeatable(request)) && socket.hasEnded()) {
            throw new StaleConnectionException();
        }
    }

    /** Signals that a pooled connection was found closed before the request was written. */
    static final class StaleConnectionException extends IOException {
        private StaleConnectionException() {
            super("the server has closed the idle connection");
        }
    }
}
