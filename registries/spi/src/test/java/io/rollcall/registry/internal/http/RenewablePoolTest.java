package io.rollcall.registry.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RenewablePoolTest {
    private static final OkHttpClient CLIENT =
            new OkHttpClient.Builder().readTimeout(Duration.ofMinutes(1)).build();

    private final List<ConnectionPool> pools = new CopyOnWriteArrayList<>();
    private final RenewablePool connections = new RenewablePool(() -> {
        ConnectionPool pool = new ConnectionPool();
        pools.add(pool);
        return pool;
    });
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/no-headers", exchange -> {});
        server.createContext("/no-body", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
        });
        server.createContext("/status", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders()
                        .add("Client", exchange.getRemoteAddress().toString());
                exchange.sendResponseHeaders(
                        Integer.parseInt(exchange.getRequestURI().getQuery()), 1);
                exchange.getResponseBody().write('x');
            }
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        connections.retireConnections();
        server.stop(0);
    }

    private Response sendRequest(OkHttpClient client, String path) throws IOException {
        String url = "http://127.0.0.1:" + server.getAddress().getPort() + path;
        return connections
                .newCall(client, new Request.Builder().url(url).build())
                .execute();
    }

    private String readClientAddress(int status) throws IOException {
        Response response = sendRequest(CLIENT, "/status?" + status);
        response.body().string();
        return String.valueOf(response.header("Client"));
    }

    @ParameterizedTest
    @CsvSource({"200, true", "404, true", "429, true", "500, false", "503, false"})
    void reusesConnectionExceptAfterServerError(int status, boolean isReused) throws IOException {
        String firstAddress = readClientAddress(status);

        assertThat(readClientAddress(200).equals(firstAddress)).isEqualTo(isReused);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/no-headers", "/no-body"})
    void closesBusyConnectionAtEndOfItsCallAfterTimeout(String path) throws IOException {
        Response openResponse = sendRequest(CLIENT, "/status?200");
        OkHttpClient shortTimeoutClient =
                CLIENT.newBuilder().readTimeout(Duration.ofMillis(100)).build();

        assertThatThrownBy(() -> sendRequest(shortTimeoutClient, path).body().string())
                .isInstanceOf(InterruptedIOException.class);

        assertThat(openResponse.body().string()).isEqualTo("x");
        assertThat(pools.get(0).connectionCount()).isZero();
        assertThat(readClientAddress(200)).isNotEqualTo(openResponse.header("Client"));
    }
}
