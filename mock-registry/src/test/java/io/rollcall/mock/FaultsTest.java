package io.rollcall.mock;

import static io.rollcall.mock.request.Operation.DEREGISTER;
import static io.rollcall.mock.request.Operation.EVENTS;
import static io.rollcall.mock.request.Operation.HEARTBEAT;
import static io.rollcall.mock.request.Operation.INSTANCES;
import static io.rollcall.mock.request.Operation.REGISTER;
import static io.rollcall.mock.request.Operation.SERVICES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.fault.Fault;
import io.rollcall.mock.fault.Faults;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.internal.http.Api;
import io.rollcall.mock.internal.http.EventStream;
import io.rollcall.mock.request.RequestPattern;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class FaultsTest {
    private static final String ORDERS = "/services/orders/instances";

    private final VirtualClock clock = VirtualClock.create();

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().clock(clock).start();

    private final Faults faults = registry.faults();
    private final Api api = Api.of(registry);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    FaultsTest() {
        api.register("{'serviceName':'orders','ip':'10.0.0.1','port':1,'instanceId':'o-1'}");
    }

    @Test
    void excludesFaultedInstanceFromBatchedHeartbeat() {
        api.register("{'serviceName':'users','ip':'10.0.0.1','port':2,'instanceId':'u-1'}");
        String group = "/services/heartbeats?group=both";
        String batch = "{'heartbeats':[{'serviceName':'orders','instanceId':'o-1','generation':0},"
                + "{'serviceName':'users','instanceId':'u-1','generation':0}]}";
        faults.on(HEARTBEAT).instance("o-1").respond(404).once();

        Api.Response batchResponse = api.send("PUT", group, batch, "Content-Type", "application/json");

        assertThat(batchResponse.json().get("refused").findValuesAsString("instanceId"))
                .containsExactly("o-1");
        assertThat(heartbeat()).isEqualTo(404);
        assertThat(api.send("PUT", group, "", "Content-Type", "application/json")
                        .status())
                .isEqualTo(204);
        assertThat(registry.requests(RequestPattern.heartbeat().instance("o-1")))
                .hasSize(3);
        assertThat(registry.requests(RequestPattern.heartbeat().instance("u-1")))
                .hasSize(2);
    }

    @Test
    void injectsStatusIntoOneHeartbeat() {
        Fault fault = faults.on(HEARTBEAT).respond(404).once();

        assertThat(heartbeat()).isEqualTo(404);
        assertThat(heartbeat()).isEqualTo(204);
        assertThat(fault.hits()).isEqualTo(1);
        assertThat(fault.active()).isFalse();
        assertThat(faults.active()).isEmpty();
    }

    @Test
    void injectsNothingUntilDurationIsSet() {
        faults.on(HEARTBEAT).respond(404);

        assertThat(faults.active()).isEmpty();
        assertThat(heartbeat()).isEqualTo(204);
    }

    @Test
    void expiresFaultOnRegistryClock() {
        faults.on(HEARTBEAT).respond(503).lasting(Duration.ofSeconds(10));

        assertThat(heartbeat()).isEqualTo(503);
        clock.advance(Duration.ofSeconds(9));
        assertThat(heartbeat()).isEqualTo(503);
        clock.advance(Duration.ofSeconds(1));
        assertThat(heartbeat()).isEqualTo(204);
    }

    @Test
    void affectsOnlyRequestsThatMatch() {
        api.register("{'serviceName':'orders','ip':'10.0.0.2','port':1,'instanceId':'o-2'}");
        api.register("{'serviceName':'users','ip':'10.0.0.3','port':1,'instanceId':'o-1'}");
        faults.on(HEARTBEAT).service("orders").instance("o-1").respond(503).untilCleared();
        faults.on(HEARTBEAT).client("192.0.2.1").respond(500).untilCleared();

        assertThat(api.heartbeat("orders", "o-1", "").status()).isEqualTo(503);
        assertThat(api.heartbeat("orders", "o-2", "").status()).isEqualTo(204);
        assertThat(api.heartbeat("users", "o-1", "").status()).isEqualTo(204);
        assertThat(api.get(ORDERS).status()).isEqualTo(200);
    }

    @Test
    void registrationsMatchByTheServiceInTheirBody() {
        faults.on(REGISTER).service("users").respond(507).untilCleared();

        assertThat(api.register("{'serviceName':'users','ip':'10.0.0.3','port':1}")
                        .status())
                .isEqualTo(507);
        assertThat(api.register("{'serviceName':'carts','ip':'10.0.0.3','port':1}")
                        .status())
                .isEqualTo(201);
        assertThat(registry.instances("users")).isEmpty();
    }

    @Test
    void affectsSameRequestsWithSameSeed() {
        List<Integer> first = statusesOfHalf(42);

        assertThat(first).contains(204, 503);
        assertThat(statusesOfHalf(42)).isEqualTo(first);
        assertThat(statusesOfHalf(43)).isNotEqualTo(first);
    }

    private static List<Integer> statusesOfHalf(long seed) {
        try (MockRegistry seededRegistry =
                MockRegistry.builder().faultSeed(seed).start()) {
            Api client = Api.of(seededRegistry);
            client.register("{'serviceName':'orders','ip':'10.0.0.1','port':1,'instanceId':'o-1'}");
            seededRegistry.faults().on(HEARTBEAT).share(0.5).respond(503).untilCleared();
            List<Integer> statuses = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                statuses.add(client.heartbeat("orders", "o-1", "").status());
            }
            return statuses;
        }
    }

    @Test
    void newestFaultTakesPrecedence() {
        Fault first = faults.on().respond(409).untilCleared();
        Fault second = faults.on(HEARTBEAT).respond(503).untilCleared();
        assertThat(faults.active()).containsExactly(second, first);

        assertThat(heartbeat()).isEqualTo(503);
        second.clear();
        assertThat(heartbeat()).isEqualTo(409);
        faults.clear();
        assertThat(heartbeat()).isEqualTo(204);
    }

    @Test
    void handlesRequestAfterDelay() {
        faults.on(INSTANCES).delay(Duration.ofMillis(150)).once();

        long start = System.nanoTime();
        assertThat(api.get(ORDERS).body()).contains("o-1");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(149));
    }

    @Test
    void closesConnectionWithoutResponse() {
        // The HTTP client may retry automatically on a reused connection.
        Fault fault = faults.on(INSTANCES).reset().untilCleared();

        assertThatThrownBy(() -> get(ORDERS)).isInstanceOf(IOException.class);
        fault.clear();
        assertThat(api.get(ORDERS).status()).isEqualTo(200);
    }

    @Test
    void hangsRequestUntilFaultIsCleared() {
        Fault fault = faults.on(INSTANCES).hang().untilCleared();

        CompletableFuture<HttpResponse<String>> response =
                http.sendAsync(request(ORDERS).build(), BodyHandlers.ofString());
        await().until(() -> fault.hits() == 1);
        assertThat(response).isNotDone();
        fault.clear();

        await().until(response::isDone);
        assertThat(api.get(ORDERS).status()).isEqualTo(200);
    }

    @Test
    void clearReleasesRequestOfExhaustedFault() {
        Fault fault = faults.on(INSTANCES).hang().once();
        CompletableFuture<HttpResponse<String>> response =
                http.sendAsync(request(ORDERS).build(), BodyHandlers.ofString());
        await().until(() -> fault.hits() == 1);
        faults.on(SERVICES).respond(503).once();

        faults.clear();

        assertThat(response).succeedsWithin(Duration.ofSeconds(30)); // The client retries on a new connection.
    }

    @Test
    void truncatesResponseBody() {
        faults.on(INSTANCES).truncate().once();

        assertThatThrownBy(() -> get(ORDERS)).isInstanceOf(IOException.class).hasMessageContaining("bytes");
        assertThat(api.get(ORDERS).status()).isEqualTo(200);
    }

    @Test
    void respondsWithMalformedJson() throws Exception {
        faults.on(INSTANCES, EVENTS).garbage().times(2);

        HttpResponse<String> list = get(ORDERS);
        HttpResponse<String> stream = get("/services/events?service=orders");

        assertThat(list.statusCode()).isEqualTo(200);
        assertThat(list.body()).startsWith("{").doesNotContain("o-1");
        assertThat(stream.headers().firstValue("Content-Type")).hasValue("text/event-stream");
        assertThat(stream.body()).startsWith("id: 1\nevent: snapshot\n").doesNotContain("o-1");
    }

    @Test
    void returnsEmptyOrStaleList() {
        long revision = api.get(ORDERS).json().get("revision").longValue();
        faults.on(INSTANCES).emptyList().once();
        Api.Response emptyResponse = api.get(ORDERS);
        faults.on(INSTANCES).staleRevision().once();
        Api.Response staleResponse = api.get(ORDERS);

        assertThat(emptyResponse.json().get("instances")).isEmpty();
        assertThat(emptyResponse.json().get("revision").longValue()).isEqualTo(revision);
        assertThat(staleResponse.json().get("instances")).hasSize(1);
        assertThat(staleResponse.json().get("revision").longValue()).isZero();
        assertThat(registry.instances("orders")).hasSize(1);
    }

    @Test
    void sendsEmptyListDespiteMatchingEtag() {
        String tag = api.get(ORDERS).header("ETag");
        faults.on(INSTANCES).emptyList().once();

        assertThat(api.get(ORDERS, "If-None-Match", tag).status()).isEqualTo(200);
        assertThat(api.get(ORDERS, "If-None-Match", tag).status()).isEqualTo(304);
    }

    @Test
    void reportsSuccessForIgnoredRequest() {
        faults.on(HEARTBEAT, REGISTER, DEREGISTER).ignore().untilCleared();

        clock.advance(Duration.ofSeconds(20));
        assertThat(heartbeat()).isEqualTo(204);
        assertThat(api.register("{'serviceName':'users','ip':'10.0.0.3','port':1}")
                        .status())
                .isEqualTo(201);
        assertThat(api.delete(ORDERS + "/o-1").status()).isEqualTo(204);
        assertThat(registry.instances("users")).isEmpty();
        assertThat(registry.instances("orders")).hasSize(1);
        clock.advance(Duration.ofSeconds(11));
        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void expiresLeaseBeforeHeartbeat() {
        faults.on(HEARTBEAT).loseLease().once();

        assertThat(heartbeat()).isEqualTo(404);
        assertThat(registry.instances("orders")).isEmpty();
        assertThat(api.get(ORDERS).body()).contains("\"reason\":\"ended\"");
    }

    @Test
    void sendsMissedPushesAfterFreezeIsCleared() throws Exception {
        try (EventStream stream = EventStream.open(registry.uri(), "service=orders")) {
            assertThat(stream.next().instanceIds()).containsExactly("o-1");
            try (Fault freeze = faults.freezePushes()) {
                registry.deregister("orders", "o-1");
                clock.advance(Duration.ofSeconds(5));

                assertThat(stream.nextComment()).isEqualTo(": beat");
                assertThat(faults.active()).containsExactly(freeze);
            }
            assertThat(stream.next().instanceIds()).isEmpty();
        }
    }

    @Test
    void keepsFaultsAfterRestart() {
        faults.on(HEARTBEAT).respond(503).untilCleared();
        Fault freeze = faults.freezePushes();

        registry.restart();

        assertThat(heartbeat()).isEqualTo(503);
        assertThat(freeze.active()).isTrue();
    }

    @Test
    void doesNotWaitForHangingRequestToStop() {
        try (MockRegistry patientRegistry =
                MockRegistry.builder().stopTimeout(Duration.ofHours(1)).start()) {
            Fault fault = patientRegistry.faults().on(SERVICES).hang().untilCleared();
            CompletableFuture<HttpResponse<String>> response = http.sendAsync(
                    HttpRequest.newBuilder(patientRegistry.uri().resolve("/services"))
                            .build(),
                    BodyHandlers.ofString());
            await().until(() -> fault.hits() == 1);

            patientRegistry.stop();

            await().until(response::isDone);
        }
    }

    @Test
    void rejectsInvalidFault() {
        assertThatThrownBy(() -> faults.on(SERVICES).loseLease().once())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("effect: lose lease (expected: one that applies to [SERVICES])");
        assertThatThrownBy(() -> faults.on().respond(42).once()).hasMessage("status: 42 (expected: 200 to 599)");
        assertThatThrownBy(() -> faults.on().share(0).reset().once())
                .hasMessage("share: 0.0 (expected: above 0 and at most 1)");
        assertThatThrownBy(() -> faults.on().reset().times(0)).hasMessage("times: 0 (expected: at least 1)");
        assertThatThrownBy(() -> faults.on()
                        .delay(Duration.ofSeconds(2), Duration.ofSeconds(1))
                        .once())
                .hasMessageStartingWith("delay: 1s (expected: at least the shortest delay");
        assertThat(faults.active()).isEmpty();
    }

    @Test
    void resetClearsAllState() {
        faults.on().respond(503).untilCleared();
        heartbeat();
        registry.stop();

        registry.reset();

        assertThat(registry.running()).isTrue();
        assertThat(registry.requests()).isEmpty();
        assertThat(registry.instances()).isEmpty();
        assertThat(faults.active()).isEmpty();
        assertThat(api.get(ORDERS).status()).isEqualTo(200);
    }

    @Test
    void expiresInstanceOnRequest() {
        assertThat(registry.expire("orders", "o-1")).isTrue();
        assertThat(registry.expire("orders", "o-1")).isFalse();
        assertThat(registry.expire("users", "o-1")).isFalse();
        assertThat(registry.instances()).extracting(RegisteredInstance::id).isEmpty();
    }

    private int heartbeat() {
        return api.heartbeat("orders", "o-1", "").status();
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(registry.uri() + path)).timeout(Duration.ofSeconds(60));
    }
}
