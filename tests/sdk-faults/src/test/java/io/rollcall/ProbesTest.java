package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.health.HealthCheck;
import io.rollcall.health.HealthCheck.Result;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Tests health checks and probes as an orchestrator and a registry see them, with real sockets and threads. */
class ProbesTest {

    private final MockRegistry registry = MockRegistry.start();
    private final HttpClient http = HttpClient.newHttpClient();
    private volatile Result db = Result.up();
    private final List<AutoCloseable> resources = new ArrayList<>(List.of(registry));
    /** By default, there is no health check, because a check fails if it waits 20 ms for a thread. */
    private Rollcall rollcall = rollcall(builder -> builder);

    private Rollcall rollcall(UnaryOperator<RollcallBuilder> customizer) {
        Rollcall client = customizer
                .apply(Rollcall.builder()
                        .registry(registry.uri().toString())
                        .drainDelay(ofMillis(100))
                        .healthCheckInterval(ofMillis(20))
                        .healthCheckThresholds(1, 1)
                        .probes(0))
                .build();
        resources.add(client);
        return client;
    }

    @AfterEach
    void close() throws Exception {
        for (int i = resources.size() - 1; i >= 0; i--) {
            resources.get(i).close();
        }
    }

    @Test
    void isReadyOnlyWhileRegisteredAndHealthyAndReportsReason() {
        rollcall = rollcall(builder -> builder.healthCheck("db", () -> db));
        assertThat(get("/healthz/ready"))
                .isEqualTo("503 {\"ready\":false,\"registrations\":0," + "\"reason\":\"nothing is registered\"}");
        rollcall.register(orders()).awaitUp(AWAIT_TIMEOUT);
        await().untilAsserted(
                        () -> assertThat(get("/healthz/ready")).isEqualTo("200 {\"ready\":true,\"registrations\":1}"));

        db = Result.down("refused");

        await().untilAsserted(() -> assertThat(get("/healthz/ready"))
                .isEqualTo("503 {\"ready\":false,\"registrations\":1,\"notReady\":[{\"service\":\"orders\","
                        + "\"id\":\"o-1\",\"state\":\"REGISTERED\",\"status\":\"DOWN\",\"reason\":\"db: refused\"}]}"));
        await().untilAsserted(() -> assertThat(registeredInstance().status()).isEqualTo(RegisteredStatus.DOWN));
        db = Result.up();
        await().until(() -> get("/healthz/ready").startsWith("200"));
    }

    @Test
    void isReadyFromRegistrationUntilDrainEvenWithoutRegistry() {
        try (MockRegistry shortLeases =
                MockRegistry.builder().ttl(ofMillis(1_000)).start()) {
            rollcall = rollcall(builder -> builder.registry(shortLeases.uri().toString()));
            assertThat(rollcall.isReady()).isFalse();
            Registration registration = rollcall.register(orders());
            await().until(rollcall::isReady);

            shortLeases.stop();
            await().until(() -> !registration.isUp());
            assertThat(rollcall.isReady()).isTrue();

            registration.drain();
            await().until(() -> !rollcall.isReady());
            shortLeases.restart();
            registration.close();
        }
    }

    @Test
    void staysLiveWhileRegistryAndDatabaseAreDown() {
        rollcall = rollcall(builder -> builder.healthCheck("db", () -> db));
        registry.stop();
        rollcall.register(orders());
        db = Result.down("refused");
        await().until(() -> get("/healthz/ready").contains("failed"));

        assertThat(get("/healthz/live")).isEqualTo("200 {\"live\":true}");
    }

    @Test
    void drainRespondsWhenTheRegistryHasAcknowledgedAndTheDelayHasPassed() {
        Registration registration = rollcall.register(orders());
        registration.awaitUp(AWAIT_TIMEOUT);

        assertThat(request("POST", "/drain")).isEqualTo("200 {\"drained\":true}");

        assertThat(registeredInstance().status()).isEqualTo(RegisteredStatus.DRAINING);
        assertThat(registration.state()).isEqualTo(Registration.State.DRAINING);
        assertThat(get("/healthz/ready")).startsWith("503").contains("DRAINING");
        assertThat(get("/healthz/live")).startsWith("200");
    }

    @Test
    void allowsDrainOnlyFromLocalhostAndNotFromBrowsers() {
        rollcall.register(orders()).awaitUp(AWAIT_TIMEOUT);

        assertThat(get("/drain")).startsWith("405");
        assertThat(send(HttpRequest.newBuilder(uri(rollcall, "/drain"))
                        .header("Origin", "http://evil.example")
                        .POST(BodyPublishers.noBody())))
                .startsWith("403");
        assertThat(registeredInstance().status()).isEqualTo(RegisteredStatus.UP);
    }

    @Test
    void rejectsDrainFromRemoteAddress() throws IOException {
        InetAddress localAddress = nonLoopbackAddress();
        Rollcall exposedClient = rollcall(builder -> builder.probes(new InetSocketAddress(localAddress, 0)));

        String response =
                send(HttpRequest.newBuilder(uri(exposedClient, "/drain")).POST(BodyPublishers.noBody()));

        assertThat(response).startsWith("403");
        assertThat(send(HttpRequest.newBuilder(uri(exposedClient, "/healthz/live"))))
                .startsWith("200");
    }

    @Test
    void rejectsAllOtherRequests() {
        assertThat(get("/")).startsWith("404");
        assertThat(get("/healthz/liveness")).startsWith("404");
        assertThat(request("POST", "/healthz/ready")).startsWith("405");
        assertThat(request("HEAD", "/healthz/live")).isEqualTo("200 ");
        assertThat(send(HttpRequest.newBuilder(uri(rollcall, "/drain"))
                        .POST(BodyPublishers.ofString("x".repeat(2_000)))))
                .startsWith("413");
    }

    @Test
    void slowClientsDoNotBlockTheProbes() throws IOException {
        InetSocketAddress address = Objects.requireNonNull(rollcall.probeAddress());
        for (int i = 0; i < 2; i++) {
            Socket socket = new Socket(address.getAddress(), address.getPort());
            resources.add(socket);
            socket.getOutputStream().write("GET /healthz".getBytes(StandardCharsets.UTF_8));
        }

        assertThat(get("/healthz/live")).startsWith("200");
    }

    @Test
    void hungCheckIsDownAndDelaysNeitherHeartbeatNorClose() {
        CountDownLatch blocker = new CountDownLatch(1);
        Rollcall client = rollcall(builder -> builder.healthCheckTimeout(ofMillis(50))
                .heartbeatInterval(ofMillis(100))
                .healthCheck("db", HealthCheck.isTrue(() -> blocker.await(1, TimeUnit.DAYS))));
        client.register(orders());

        await().until(() ->
                !registry.instances("orders").isEmpty() && registeredInstance().status() == RegisteredStatus.DOWN);
        assertThat(client.registrations()).singleElement().satisfies(registration -> {
            // The registry lists the instance before the client has read the response.
            await().until(() -> registration.state() == Registration.State.REGISTERED);
            assertThat(registration.isUp()).isFalse();
        });
        client.close();

        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void stopsProbesOnCloseAndReportsPortInUse() {
        InetSocketAddress address = Objects.requireNonNull(rollcall.probeAddress());
        assertThatThrownBy(() -> rollcall(builder -> builder.probes(address.getPort())))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("probes: cannot listen on")
                .hasMessageContaining("Next: ");

        rollcall.close();

        assertThatThrownBy(() -> new Socket(address.getAddress(), address.getPort()))
                .isInstanceOf(IOException.class);
    }

    private static InetAddress nonLoopbackAddress() throws IOException {
        return NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .findFirst()
                .orElseGet(() -> Assumptions.abort("this host has loopback only"));
    }

    private static ServiceInstance orders() {
        return ServiceInstance.named("orders")
                .id("o-1")
                .host("127.0.0.1")
                .port(80)
                .build();
    }

    private RegisteredInstance registeredInstance() {
        return registry.instances("orders").get(0);
    }

    private static URI uri(Rollcall client, String path) {
        InetSocketAddress address = Objects.requireNonNull(client.probeAddress());
        String host = address.getAddress().getHostAddress();
        return URI.create("http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort() + path);
    }

    private String get(String path) {
        return send(HttpRequest.newBuilder(uri(rollcall, path)));
    }

    private String request(String method, String path) {
        return send(HttpRequest.newBuilder(uri(rollcall, path)).method(method, BodyPublishers.noBody()));
    }

    private String send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response =
                    http.send(request.timeout(AWAIT_TIMEOUT).build(), BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
