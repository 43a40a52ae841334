package io.rollcall.internal.probe;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.rollcall.internal.lease.ProcessRegistrations;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles {@code /healthz/live}, {@code /healthz/ready} and {@code /drain}. This class is thread-safe.
 *
 * @param threads sends the delayed responses to drain requests
 */
record ProbeRoutes(ProcessRegistrations process, SchedulerLiveness pulse, Executor threads) implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeRoutes.class);
    private static final int MAX_BODY = 1_024;

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        if (exchange.getRequestBody().readNBytes(MAX_BODY + 1).length > MAX_BODY) {
            send(exchange, ProbeResponse.error(413, "body (expected: at most " + MAX_BODY + " bytes)"));
            return;
        }
        switch (exchange.getRequestURI().getPath()) {
            case "/healthz/live" -> read(exchange, live());
            case "/healthz/ready" -> read(exchange, ProbeResponse.readiness(process));
            case "/drain" -> drain(exchange);
            default ->
                send(exchange, ProbeResponse.error(404, "path (expected: /healthz/live, /healthz/ready or /drain)"));
        }
    }

    private ProbeResponse live() {
        boolean live = pulse.isAlive();
        return ProbeResponse.of(live ? ProbeResponse.OK : ProbeResponse.UNAVAILABLE, "live", live);
    }

    private static void read(HttpExchange exchange, ProbeResponse reply) throws IOException {
        String method = exchange.getRequestMethod();
        boolean reads = method.equals("GET") || method.equals("HEAD");
        send(exchange, reads ? reply : notAllowed(exchange, "GET, HEAD"));
    }

    private static ProbeResponse notAllowed(HttpExchange exchange, String allowed) {
        exchange.getResponseHeaders().set("Allow", allowed);
        return ProbeResponse.error(405, "method " + exchange.getRequestMethod() + " (expected: " + allowed + ")");
    }

    /** Starts draining, and responds asynchronously when draining completes. */
    private void drain(HttpExchange exchange) throws IOException {
        if (!exchange.getRequestMethod().equals("POST")) {
            send(exchange, notAllowed(exchange, "POST"));
        } else if (!isFromThisHost(exchange)) {
            send(
                    exchange,
                    ProbeResponse.error(403, "drain (expected: a request from this host, and not from a web page)"));
        } else {
            LOG.info("Draining, requested by POST /drain");
            process.drain()
                    .whenCompleteAsync(
                            (drained, failure) -> sendDrainResult(exchange, Boolean.TRUE.equals(drained)), threads);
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
        ProbeResponse reply = acknowledged
                ? ProbeResponse.of(ProbeResponse.OK, "drained", true)
                : ProbeResponse.error(ProbeResponse.UNAVAILABLE, "the registry did not acknowledge DRAINING in time");
        try {
            send(exchange, reply);
        } catch (IOException e) {
            LOG.debug("The client did not wait for the response to /drain", e);
        }
    }

    private static void send(HttpExchange exchange, ProbeResponse reply) throws IOException {
        byte[] body = reply.body();
        boolean head = exchange.getRequestMethod().equals("HEAD");
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.getResponseHeaders().set("Connection", "close");
        try (exchange) {
            exchange.sendResponseHeaders(reply.status(), head ? -1 : body.length);
            if (!head) {
                exchange.getResponseBody().write(body);
            }
        }
    }
}
