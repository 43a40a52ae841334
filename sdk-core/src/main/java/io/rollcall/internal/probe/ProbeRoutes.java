package io.rollcall.internal.probe;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.rollcall.internal.lease.LockOut;
import io.rollcall.internal.lease.ProcessRegistrations;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles {@code /healthz/live}, {@code /healthz/ready} and {@code /drain}. This class is thread-safe.
 *
 * @param executor sends the delayed responses to drain requests
 */
record ProbeRoutes(ProcessRegistrations process, LockOut lockOut, SchedulerLiveness liveness, Executor executor)
        implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeRoutes.class);
    private static final int MAX_BODY_BYTES = 1_024;

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        if (exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1).length > MAX_BODY_BYTES) {
            send(exchange, ProbeResponse.error(413, "body (expected: at most " + MAX_BODY_BYTES + " bytes)"));
            return;
        }
        switch (exchange.getRequestURI().getPath()) {
            case "/healthz/live" -> handleRead(exchange, livenessResponse());
            case "/healthz/ready" -> handleRead(exchange, ProbeResponse.readiness(process, lockOut));
            case "/drain" -> handleDrain(exchange);
            default ->
                send(exchange, ProbeResponse.error(404, "path (expected: /healthz/live, /healthz/ready or /drain)"));
        }
    }

    private ProbeResponse livenessResponse() {
        boolean live = liveness.isAlive();
        return ProbeResponse.of(live ? ProbeResponse.OK : ProbeResponse.UNAVAILABLE, "live", live);
    }

    private static void handleRead(HttpExchange exchange, ProbeResponse response) throws IOException {
        String method = exchange.getRequestMethod();
        boolean isRead = method.equals("GET") || method.equals("HEAD");
        send(exchange, isRead ? response : methodNotAllowed(exchange, "GET, HEAD"));
    }

    private static ProbeResponse methodNotAllowed(HttpExchange exchange, String allowedMethods) {
        exchange.getResponseHeaders().set("Allow", allowedMethods);
        return ProbeResponse.error(
                405, "method " + exchange.getRequestMethod() + " (expected: " + allowedMethods + ")");
    }

    /** Starts draining, and responds asynchronously when draining completes. */
    private void handleDrain(HttpExchange exchange) throws IOException {
        if (!exchange.getRequestMethod().equals("POST")) {
            send(exchange, methodNotAllowed(exchange, "POST"));
        } else if (!isFromThisHost(exchange)) {
            send(
                    exchange,
                    ProbeResponse.error(403, "drain (expected: a request from this host, and not from a web page)"));
        } else {
            LOG.info("Draining, requested by POST /drain");
            process.drain()
                    .whenCompleteAsync(
                            (drained, failure) -> sendDrainResult(exchange, Boolean.TRUE.equals(drained)), executor);
        }
    }

    /**
     * Returns whether the request comes from loopback and not from a browser. Browsers are recognized by the Origin
     * header, which they send with every POST. Rejecting browsers stops web pages from draining a service on a
     * developer's machine.
     */
    private static boolean isFromThisHost(HttpExchange exchange) {
        return exchange.getRemoteAddress().getAddress().isLoopbackAddress()
                && !exchange.getRequestHeaders().containsKey("Origin");
    }

    private static void sendDrainResult(HttpExchange exchange, boolean acknowledged) {
        ProbeResponse response = acknowledged
                ? ProbeResponse.of(ProbeResponse.OK, "drained", true)
                : ProbeResponse.error(ProbeResponse.UNAVAILABLE, "the registry did not acknowledge DRAINING in time");
        try {
            send(exchange, response);
        } catch (IOException e) {
            LOG.debug("The client did not wait for the response to /drain", e);
        }
    }

    private static void send(HttpExchange exchange, ProbeResponse response) throws IOException {
        byte[] body = response.body();
        boolean isHead = exchange.getRequestMethod().equals("HEAD");
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.getResponseHeaders().set("Connection", "close");
        try (exchange) {
            exchange.sendResponseHeaders(response.status(), isHead ? -1 : body.length);
            if (!isHead) {
                exchange.getResponseBody().write(body);
            }
        }
    }
}
