package io.rollcall.internal.http;

import java.io.IOException;
import okhttp3.Connection;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;

/**
 * The network interceptor of balanced clients: refuses stale connections, and hides headers from OkHttp to which it
 * would react by itself. It is a single interceptor, because each one costs every call a copy of its chain. Immutable.
 *
 * <p>OkHttp itself checks an HTTP/1.1 connection only after ten idle seconds, and takes a millisecond; servers close
 * sooner. HTTP/2 connections are read all the time, so OkHttp knows of their end, but for the moment until its thread
 * has read it. A request whose body can be written only once waits for that moment.
 */
record InstanceExchange(ServiceHosts hosts) implements Interceptor {
    @Override
    public Response intercept(Chain chain) throws IOException {
        Request request = HedgedRequest.toSend(chain.call(), chain.request());
        Connection connection = chain.connection();
        if (connection != null) {
            refuseStale(connection, request);
        }
        // Tomcat rejects a Host header with an underscore.
        Response response =
                request.url().host().indexOf('_') < 0 ? chain.proceed(request) : ServerAddress.proceed(chain, request);
        if (chain.call().isCanceled()) {
            // If that was while the request was written, OkHttp does not end the request: its connection would stay in
            // use.
            response.close();
            throw new IOException("Canceled");
        }
        return RetryAfter.hidden(Redirects.hidden(response, request, hosts), request);
    }

    /** The response as the instance sent it, with the headers that were hidden from OkHttp. */
    static Response restored(Response response) {
        return RetryAfter.restored(Redirects.restored(response));
    }

    /**
     * Refuses to write a request to a connection that its server has closed, unless it can certainly be sent twice. An
     * interceptor may have wrapped its body.
     */
    private static void refuseStale(Connection connection, Request request) throws IOException {
        boolean shared = InstanceSockets.isShared(connection);
        boolean certain = CheckedBody.isCertain(request.body());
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

    /** A pooled connection was found closed; nothing was written to it. */
    static final class StaleConnectionException extends IOException {
        private StaleConnectionException() {
            super("the server has closed the idle connection");
        }
    }
}
