package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.testing.process.ChildProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends enough data to fill a 64 MB heap several times to a registry in a separate process. */
@Timeout(240)
class MemoryTest {
    private static final String PORT_PREFIX = "port ";
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> LISTS = List.of(
            "/services/service-1/instances?status=UP",
            "/v1/health/service/service-2",
            "/eureka/apps/service-3",
            "/nacos/v1/ns/instance/list?serviceName=service-4",
            "/page/state");

    private final List<RawConnection> connections = new ArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private ChildProcess registry;
    private int port;

    @BeforeEach
    void start() {
        registry = ChildProcess.start(RegistryProcess.class, List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError"));
        port = Integer.parseInt(registry.awaitLine(PORT_PREFIX).substring(PORT_PREFIX.length()));
    }

    @AfterEach
    void close() throws IOException {
        for (RawConnection connection : connections) {
            connection.close();
        }
        registry.close();
    }

    @Test
    void subscriptionsAreBounded() throws Exception {
        List<Integer> statuses = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            int stream = i;
            String query = IntStream.range(0, 1_024)
                    .mapToObj(service -> "service=" + padded("s-" + stream + "-" + service))
                    .collect(Collectors.joining("&"));
            RawConnection connection = RawConnection.to(port);
            connections.add(connection);
            connection.send("GET /services/events?" + query + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
            String line = connection.readLine();
            assertThat(line).as("stream %d", i).isNotEmpty();
            statuses.add(Integer.parseInt(line.substring(9, 12)));
        }

        assertThat(statuses).contains(200, 429).containsOnly(200, 429);
        assertStillServes();
        RawConnection smallSubscriber = RawConnection.to(port);
        connections.add(smallSubscriber);
        smallSubscriber.send("GET /services/events?service=orders HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(smallSubscriber.readLine()).isEqualTo("HTTP/1.1 200 OK");
    }

    /**
     * Fault: The registry limits item counts but not sizes, so valid requests fill its heap. The process keeps running
     * but stops responding.
     */
    @Test
    void instancesAreBounded() throws Exception {
        List<Integer> statuses = new ArrayList<>();
        for (int i = 0; i < 1_200; i++) {
            statuses.add(register("service-" + i / 50, i).statusCode());
        }

        assertThat(statuses).contains(201, 507).containsOnly(201, 507);
        assertThat(register("one-more", 1).body()).contains("bytes are used (expected: at most ");
        assertStillServes();
        assertThat(get("/services/service-0/instances").statusCode()).isEqualTo(200);
    }

    @Test
    void unreadResponsesAreBounded() throws Exception {
        for (int i = 0; i < 30; i++) {
            register("large", i);
        }
        for (int round = 0; round < 40; round++) {
            register("large", 0, "round-" + round);
            for (String path : List.of("/services/large/instances", "/services/events?service=large")) {
                RawConnection connection = RawConnection.to(port);
                connections.add(connection);
                connection.send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
            }
        }

        assertStillServes();
        await().untilAsserted(() ->
                assertThat(get("/services/large/instances").statusCode()).isEqualTo(200));
    }

    @Test
    void releasesMemoryOfReadResponses() throws Exception {
        for (int i = 0; i < 30; i++) {
            register("large", i);
        }
        for (int round = 0; round < 40; round++) {
            register("large", 0, "round-" + round);
            RawConnection connection = RawConnection.to(port);
            connections.add(connection);
            connection.send("GET /services/large/instances HTTP/1.1\r\nHost: localhost\r\n\r\n");
            connection.skipResponse();
        }

        assertStillServes();
    }

    @Test
    void limitsMemoryOfUnreadPerClientLists() throws Exception {
        for (int i = 0; i < 400; i++) {
            register("service-" + i % 10, i);
        }
        for (int i = 0; i < 60; i++) {
            RawConnection connection = RawConnection.withReceiveBuffer(port, 4_096);
            connections.add(connection);
            connection.send("GET " + LISTS.get(i % LISTS.size()) + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
        }

        assertStillServes();
    }

    @Test
    void unfinishedRequestsAreBounded() throws Exception {
        String longQuery = "x".repeat(200_000);
        for (int i = 0; i < 1_200; i++) {
            RawConnection connection = RawConnection.to(port);
            connections.add(connection);
            try {
                connection.send(
                        i % 2 == 0
                                ? "GET /?" + longQuery
                                : "POST /services/register HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                                        + "Content-Length: 65536\r\n\r\n{");
            } catch (IOException e) {
                // The registry is expected to close connections.
            }
        }

        assertStillServes();
    }

    /** Asserts that the registry responds, is healthy, and exits on request. */
    private void assertStillServes() throws Exception {
        assertThat(registry.isAlive()).as("it printed %s", registry.lines()).isTrue();
        assertThat(get("/readyz").statusCode()).isEqualTo(200);
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(uri("/services/none/instances/none"))
                        .DELETE()
                        .build(),
                BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(404);
    }

    private HttpResponse<String> register(String service, int number) throws Exception {
        return register(service, number, "");
    }

    private HttpResponse<String> register(String service, int number, String mark) throws Exception {
        String entries = IntStream.range(0, 58)
                .mapToObj(i -> "\"k" + i + "\":\"" + mark + "x".repeat(1_000) + "\"")
                .collect(Collectors.joining(","));
        String body = "{\"serviceName\":\"" + service + "\",\"instanceId\":\"i-" + number
                + "\",\"ip\":\"10.0.0.1\",\"port\":1,\"metadata\":{" + entries + "}}";
        return http.send(
                HttpRequest.newBuilder(uri("/services/register"))
                        .header("Content-Type", "application/json")
                        .timeout(REQUEST_TIMEOUT)
                        .POST(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    private HttpResponse<String> get(String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(uri(path)).timeout(REQUEST_TIMEOUT).build();
        return http.send(request, BodyHandlers.ofString());
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }

    private static String padded(String name) {
        return name + "x".repeat(128 - name.length());
    }
}
