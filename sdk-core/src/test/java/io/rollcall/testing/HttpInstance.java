package io.rollcall.testing;

import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.rollcall.mock.net.HeldPort;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLParameters;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP server on a free port of the loopback address that acts as one instance of a service: it responds with its
 * id, and records requests.
 *
 * <p><b>Concurrency.</b> Each request runs on a thread of its own.
 */
public final class HttpInstance implements AutoCloseable {
    private final String service;
    private final String id;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<HttpExchange> requests = new BoundedList<>();
    private final HttpServer server;
    /** Keeps the reservation from being garbage collected. */
    private @Nullable HeldPort port;

    private HttpInstance(String service, String id, HttpServer server, HttpHandler handler) {
        this.service = service;
        this.id = id;
        this.server = server;
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            requests.add(exchange);
            try (exchange) {
                handler.handle(exchange);
            }
        });
        server.start();
    }

    /** Starts an instance that responds to every request with its id. */
    public static HttpInstance start(String service, String id) {
        return start(service, id, exchange -> sendResponse(exchange, 200, id));
    }

    /** Starts an instance with the given handler. */
    public static HttpInstance start(String service, String id, HttpHandler handler) {
        return new HttpInstance(service, id, server(HttpServer::create), handler);
    }

    /** Starts a TLS-only instance that responds with its id. */
    public static HttpInstance secure(String service, String id, Certificate certificate) {
        return secure(service, id, certificate, exchange -> sendResponse(exchange, 200, id));
    }

    /** Starts a TLS-only instance with the given handler. A client certificate is requested but optional. */
    public static HttpInstance secure(String service, String id, Certificate certificate, HttpHandler handler) {
        HttpsServer server = server(HttpsServer::create);
        server.setHttpsConfigurator(new HttpsConfigurator(certificate.context()) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters sslParameters = getSSLContext().getDefaultSSLParameters();
                sslParameters.setWantClientAuth(true);
                parameters.setSSLParameters(sslParameters);
            }
        });
        return new HttpInstance(service, id, server, handler);
    }

    private interface Creator<S> {
        S create(InetSocketAddress address, int backlog) throws IOException;
    }

    private static <S> S server(Creator<S> creator) {
        try {
            return creator.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a complete response. */
    public static void sendResponse(HttpExchange exchange, int status, String body) throws IOException {
        exchange.getRequestBody().readAllBytes();
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        try (OutputStream response = exchange.getResponseBody()) {
            response.write(bytes);
        }
    }

    /** Closes the connection after the request was read, without a response. */
    public static void dropConnection(HttpExchange exchange) throws IOException {
        throw new IOException("aborted on purpose");
    }

    /** Returns a builder for registering this instance. */
    public ServiceInstance.Builder instance() {
        return ServiceInstance.named(service)
                .id(id)
                .host(server.getAddress().getAddress().getHostAddress())
                .port(server.getAddress().getPort());
    }

    /** Returns the requests received so far. */
    public List<HttpExchange> requests() {
        return List.copyOf(requests);
    }

    /**
     * Returns how many connections have carried a request. Count connections for each server, because Linux can use one
     * source port for several destinations.
     */
    public long connectionCount() {
        return requests().stream()
                .map(HttpExchange::getRemoteAddress)
                .distinct()
                .count();
    }

    /** Simulates a kill by closing the socket and all connections immediately. Reserves the port if it can. */
    @Override
    public void close() {
        if (threads.isShutdown()) {
            return;
        }
        server.stop(0);
        threads.shutdownNow();
        try {
            // On a busy machine, the server thread releases the port a moment later.
            port = await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(Duration.ofSeconds(10))
                    .ignoreExceptionsInstanceOf(BindException.class)
                    .until(() -> HeldPort.at(server.getAddress()), heldPort -> true);
        } catch (ConditionTimeoutException e) {
            // The server of a concurrent test took the port first. Most tests never call a closed instance.
        }
    }
}
