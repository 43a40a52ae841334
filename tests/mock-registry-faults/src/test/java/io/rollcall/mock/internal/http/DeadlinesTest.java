package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.server.ConnectionGate;
import io.rollcall.mock.internal.server.HttpListener;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the registry's timeouts and connection limits with slow and concurrent clients. */
class DeadlinesTest {
    private static final String HEAD = "POST /services/register HTTP/1.1\r\nHost: localhost\r\n"
            + "Content-Type: application/json\r\nContent-Length: 100\r\n";
    private static final String READY = "GET /readyz HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private static final String LIST =
            "GET /services/large/instances HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

    /** The read rate of a steady reader, independent of this machine's load. */
    private static final int BYTES_PER_MILLISECOND = 3_000;

    private final List<RawConnection> connections = new ArrayList<>();
    private MockRegistry registry = MockRegistry.builder()
            .requestTimeout(Duration.ofMillis(400))
            .maxConnections(200)
            .start();

    @AfterEach
    void close() throws IOException {
        for (RawConnection connection : connections) {
            connection.close();
        }
        registry.close();
    }

    /** Fault: Requests that never complete occupy all connections. */
    @Test
    void closesConnectionIfBodyTimesOut() throws IOException {
        RawConnection connection = open().send(HEAD + "\r\n{");

        assertThat(connection.readRemaining()).startsWith("HTTP/1.1 408 ").contains("Connection: close");
    }

    @Test
    void appliesBodyTimeoutToTrickledBody() throws IOException {
        RawConnection connection = open().send(HEAD + "\r\n{");

        assertThat(closedWhileSending(connection, " ")).isTrue();
    }

    @Test
    void closesConnectionIfHeadersTimeOut() throws IOException {
        RawConnection connection = open().send("GET /readyz HTTP/1.1\r\nX: ");

        assertThat(closedWhileSending(connection, "x")).isTrue();
    }

    @ParameterizedTest(name = "[{index}]")
    @ValueSource(strings = {"", READY})
    void timesOutRemainderOfRejectedRequest(String precedingRequest) throws IOException {
        RawConnection connection = open().send(
                        precedingRequest + "POST /services/register HTTP/1.1\r\nHost: localhost\r\nHost: localhost\r\n"
                                + "Content-Length: 100\r\n\r\n{");

        assertThat(connection.readRemaining()).doesNotContain("HTTP/1.1 201");
    }

    @Test
    void closesConnectionIfResponseIsNotRead() throws IOException {
        fillLargeService();
        RawConnection connection = open().send(LIST);
        // Until the registry has accepted this connection, the connection for the metrics is also the only one.
        assertThat(connection.in().read()).isEqualTo('H');
        await().until(() -> metric("connections") == 1);

        assertThat(connection.readRemaining().length()).isLessThan(8_000_000);
    }

    @Test
    void completesResponseForSlowSteadyReader() throws IOException {
        Duration timeout = Duration.ofSeconds(2);
        restart(MockRegistry.builder().requestTimeout(timeout));
        fillLargeService();
        RawConnection connection = open().send(LIST);
        long startNanos = System.nanoTime();
        StringBuilder response = new StringBuilder();

        await().pollInterval(Duration.ofMillis(50)).until(() -> {
            long targetBytes = BYTES_PER_MILLISECOND * elapsedSince(startNanos).toMillis();
            byte[] chunk = connection.in().readNBytes((int) targetBytes - response.length());
            return response.append(new String(chunk, StandardCharsets.ISO_8859_1))
                            .lastIndexOf("l-7999")
                    >= 0;
        });

        assertThat(elapsedSince(startNanos)).isGreaterThan(timeout);
    }

    private static Duration elapsedSince(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    @Test
    void servesValidClientsWhileOthersHang() throws IOException {
        restart(MockRegistry.builder().maxConnections(200));
        try (EventStream stream = EventStream.open(registry.uri(), "service=orders")) {
            stream.next();
            for (int i = 0; i < 400; i++) {
                open().send(i % 2 == 0 ? HEAD + "\r\n{" : "GET /");
            }
            for (int i = 0; i < 20; i++) {
                assertThat(open().send(READY).readLine()).isEqualTo("HTTP/1.1 200 OK");
            }
            assertThat(metric("connections")).isLessThanOrEqualTo(103);
            registry.register(RegistrationRequest.of("orders", "10.0.0.1", 1).build());
            assertThat(stream.next().instanceIds()).hasSize(1);
        }
    }

    @Test
    void limitsConnectionsPerAddress() throws IOException {
        restart(MockRegistry.builder().maxConnectionsPerAddress(3).streamKeepAlive(Duration.ofMillis(100)));
        List<EventStream> streams = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            streams.add(EventStream.open(registry.uri(), "service=orders"));
            streams.get(i).next();
        }

        assertThat(open().readRemaining()).isEmpty();

        registry.register(RegistrationRequest.of("orders", "10.0.0.1", 1).build());
        for (EventStream stream : streams) {
            assertThat(stream.next().instanceIds()).hasSize(1);
            stream.close();
        }
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(open().send(READY).readLine()).isEqualTo("HTTP/1.1 200 OK"));
    }

    @Test
    void limitsWaitingConnectionsToHalfOfMaximum() throws IOException {
        restart(MockRegistry.builder().maxConnections(200).maxConnectionsPerAddress(200));
        for (int i = 0; i < 190; i++) {
            open().send("GET /");
        }

        assertThat(open().send(READY).readLine()).isEqualTo("HTTP/1.1 200 OK");
        assertThat(metric("connections")).isLessThanOrEqualTo(102);
    }

    @Test
    void countsIdleConnectionAsWaiting() throws IOException {
        restart(MockRegistry.builder().maxConnections(200).maxConnectionsPerAddress(200));
        for (int i = 0; i < 190; i++) {
            assertThat(open().send(READY).readLine()).isEqualTo("HTTP/1.1 200 OK");
        }

        assertThat(open().send(READY).readLine()).isEqualTo("HTTP/1.1 200 OK");
        assertThat(metric("connections")).isLessThanOrEqualTo(102);
    }

    @Test
    void closesIdleConnectionAfterTimeout() throws IOException {
        HttpListener.Config config =
                new HttpListener.Config("idle", "127.0.0.1", 0, 1, 10, Duration.ofSeconds(30), Duration.ofMillis(300));
        HttpListener server = HttpListener.start(
                config,
                new ConnectionGate(10, 10, 100_000, Duration.ofSeconds(30)),
                null,
                exchange -> exchange.setStatusCode(204));
        try (RawConnection unusedConnection = RawConnection.to(server.address().getPort());
                RawConnection usedConnection = RawConnection.to(server.address().getPort())) {
            assertThat(usedConnection.send(READY).readLine()).isEqualTo("HTTP/1.1 204 No Content");

            assertThat(unusedConnection.readRemaining()).isEmpty();
            assertThat(usedConnection.readRemaining()).isNotEmpty();
        } finally {
            server.stop();
        }
    }

    private void fillLargeService() {
        for (int i = 0; i < 8_000; i++) {
            registry.register(RegistrationRequest.of("large", "10.0.0.1", 8080)
                    .id("l-%04d".formatted(i))
                    .metadata("text", "x".repeat(1_000))
                    .build());
        }
    }

    private void restart(io.rollcall.mock.MockRegistryBuilder builder) {
        registry.close();
        registry = builder.start();
    }

    private RawConnection open() throws IOException {
        RawConnection connection = RawConnection.to(registry.port());
        connections.add(connection);
        return connection;
    }

    /** Sends the string repeatedly until the registry closes the connection. */
    private static boolean closedWhileSending(RawConnection connection, String text) {
        await().pollInterval(Duration.ofMillis(50)).until(() -> {
            try {
                connection.send(text);
                return false;
            } catch (IOException closed) {
                return true;
            }
        });
        return true;
    }

    private double metric(String name) {
        return Api.of(registry)
                .get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("rollcall_registry_" + name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .sum();
    }
}
