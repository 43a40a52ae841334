package io.rollcall.mock.assertj;

import static io.rollcall.mock.assertj.RegistryAssertions.assertThat;
import static io.rollcall.mock.assertj.Times.atLeast;
import static io.rollcall.mock.assertj.Times.atMost;
import static io.rollcall.mock.request.RequestPattern.deregister;
import static io.rollcall.mock.request.RequestPattern.query;
import static io.rollcall.mock.request.RequestPattern.register;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RegistryAssertionsTest {
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(30);

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @Test
    void instancesAreCountedByTheirProperties() {
        add("orders", "o-1", 1, "1.4.0");
        add("orders", "o-2", 2, "2.0.0");

        assertThat(registry).service("orders").hasInstances(2).now();
        assertThat(registry)
                .service("orders")
                .hasInstances(1)
                .withMetadata("version", "2.0.0")
                .withStatus(RegisteredStatus.UP)
                .now();
        assertThat(registry).service("orders").withId("o-2").now();
        assertThat(registry).service("orders").hasInstances(atMost(2)).now();
        assertThat(registry).service("users").hasNoInstances().now();
    }

    @Test
    void waitsUntilConditionIsTrue() {
        CompletableFuture<Void> registration = CompletableFuture.runAsync(
                () -> add("orders", "o-1", 1, "1.4.0"), CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS));

        assertThat(registry).service("orders").hasInstances(1).within(AWAIT_TIMEOUT);
        registration.join();
    }

    @Test
    void failureMessageListsRegisteredInstances() {
        add("orders", "o-1", 1, "1.4.0");

        assertThatThrownBy(() -> assertThat(registry)
                        .service("orders")
                        .hasInstances(1)
                        .withMetadata("version", "2.0.0")
                        .within(SHORT_TIMEOUT))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Waited 30 ms. Expected exactly 1 × instance of orders with version=2.0.0,"
                        + " but there were 0.")
                .hasMessageContaining(
                        "  id   address     status  metadata\n" + "  o-1  10.0.0.1:1  UP      {version=1.4.0}\n");
        assertThatThrownBy(() -> assertThat(registry).service("order").now())
                .hasMessageContaining("No instance of order is registered; registered services: orders.");
    }

    @Test
    void failureMessageIsNotAFormatString() {
        add("orders", "o-1", 1, "100 %s %d");

        assertThatThrownBy(() ->
                        assertThat(registry).service("orders").hasInstances(2).now())
                .hasMessageContaining("{version=100 %s %d}");
    }

    @Test
    void requestsAreCounted() throws Exception {
        get("/services/orders/instances");
        get("/services/orders/instances");

        assertThat(registry).received(query("orders")).now();
        assertThat(registry).received(query("orders"), Times.exactly(2)).within(AWAIT_TIMEOUT);
        assertThat(registry).neverReceived(deregister()).neverReceived(query("users"));
    }

    @Test
    void failureMessageListsClosestRequestsFirst() throws Exception {
        registry.faults().on().service("users").respond(503).untilCleared();
        get("/services");
        get("/services/users/instances");
        post("{\"serviceName\":\"orders\",\"ip\":\"10.0.0.1\",\"port\":1,\"instanceId\":\"o-1\"}");

        assertThatThrownBy(() -> assertThat(registry)
                        .received(register("orders"), atLeast(2))
                        .within(SHORT_TIMEOUT))
                .hasMessageContaining("Expected at least 2 × register of orders, but there was 1.")
                .hasMessageMatching("(?s).*\\n  matches  \\d+ ms +register +orders +o-1 +201\\n.*services.*users.*"
                        + "503 +any request of users: respond 503\\n");
        assertThatThrownBy(() -> assertThat(registry).neverReceived(query()))
                .hasMessageContaining("Expected exactly 0 × instances, but there was 1.");
    }

    @Test
    void failureMessageStartsWithDescription() {
        assertThatThrownBy(() -> assertThat(registry)
                        .as("after the restart")
                        .received(register())
                        .now())
                .hasMessageStartingWith("[after the restart]")
                .hasMessageContaining("No request was received.");
    }

    private void add(String service, String id, int port, String version) {
        registry.register(RegistrationRequest.of(service, "10.0.0.1", port)
                .id(id)
                .metadata("version", version)
                .build());
    }

    private void get(String path) throws IOException, InterruptedException {
        send(HttpRequest.newBuilder(URI.create(registry.uri() + path)));
    }

    private void post(String json) throws IOException, InterruptedException {
        send(HttpRequest.newBuilder(URI.create(registry.uri() + "/services/register"))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json)));
    }

    private static void send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpClient.newHttpClient().send(request.timeout(AWAIT_TIMEOUT).build(), BodyHandlers.discarding());
    }
}
