package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.process.EurekaProcess;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the status overrides that an operator sets on a real Eureka server. */
@Tag("process")
class EurekaOperatorTest {
    @RegisterExtension
    static final EurekaProcess EUREKA = EurekaProcess.shared();

    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);
    /** A duration that spans several heartbeats. */
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(4);

    private static final OkHttpClient HTTP = new OkHttpClient();

    private final List<Rollcall> clients = new ArrayList<>();

    @AfterEach
    void close() {
        clients.forEach(Rollcall::close);
    }

    /** Fault: An operator sets a status in the registry, and the next heartbeat overwrites it. */
    @Test
    void keepsOverrideAfterUpdateAndRestart() throws IOException {
        Registration orders = register(1);
        sendOverride("PUT", "OUT_OF_SERVICE");

        await().atMost(AWAIT_TIMEOUT).until(() -> orders.state() == State.DRAINING);
        assertThat(orders.problem()).contains("operator");
        assertThat(orders.isUp()).isFalse();
        orders.update(instance -> instance.metadata("colour", "green"));
        Registration successor = register(2);
        await().atMost(AWAIT_TIMEOUT).until(() -> successor.state() == State.DRAINING);
        await().during(OBSERVATION_PERIOD).atMost(AWAIT_TIMEOUT).until(() -> status().equals("OUT_OF_SERVICE"));

        sendOverride("DELETE", "UP");
        successor.awaitUp(AWAIT_TIMEOUT);
        assertThat(successor.problem()).isNull();
    }

    @Test
    void successorDoesNotInheritDraining() throws IOException {
        Registration orders = register(1);
        orders.awaitUp(AWAIT_TIMEOUT);
        orders.drain();
        await().atMost(AWAIT_TIMEOUT).until(() -> status().equals("DOWN"));

        register(2).awaitUp(AWAIT_TIMEOUT);

        assertThat(status()).isEqualTo("UP");
    }

    @Test
    void drainingDoesNotAffectAnotherServiceWithTheSameId() throws IOException {
        Registration stock = register("stock", 1);
        stock.awaitUp(AWAIT_TIMEOUT);
        stock.drain();
        DiscoveredService service = clients.get(0).service("stock");
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> service.instances().stream()
                        .anyMatch(instance -> instance.status() == InstanceStatus.DRAINING));

        register(1).awaitUp(AWAIT_TIMEOUT);

        assertThat(status()).isEqualTo("UP");
    }

    @Test
    void securePortIsUsedIfBothPortsAreEnabled() throws IOException {
        String json = """
                {"instance":{"instanceId":"b-1","app":"BOTH","hostName":"127.0.0.1","ipAddr":"127.0.0.1","status":"UP",
                 "port":{"$":8080,"@enabled":"true"},"securePort":{"$":8443,"@enabled":"true"},
                 "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"}}}""";
        Request request = new Request.Builder()
                .url(instanceUrl().replace("ORDERS/o-1", "BOTH"))
                .post(RequestBody.create(json, MediaType.get("application/json")))
                .build();
        HTTP.newCall(request).execute().close();

        try (Rollcall caller = Rollcall.connect(EUREKA.uri())) {
            assertThat(caller.service("both").awaitInstances(1, AWAIT_TIMEOUT).instances())
                    .extracting(ServiceInstance::secure, ServiceInstance::port)
                    .containsExactly(tuple(true, 8443));
        }
    }

    @Test
    void keepsEditedWeightUntilApplicationChangesInstance() throws IOException {
        ServiceInstance orders = ServiceInstance.named("orders")
                .id("o-1")
                .host("127.0.0.1")
                .port(8080)
                .build();
        try (RegistryBackend backend = new EurekaRegistryProvider()
                .create(EUREKA.uri("ttl=90s"), BackendContext.of(TimeSource.system(), AWAIT_TIMEOUT))) {
            backend.register(orders);
            EUREKA.setWeight("orders", "o-1", 0);

            backend.renew(orders);
            backend.register(orders);
            assertThat(backend.fetch("orders", null).orElseThrow().instances())
                    .map(ServiceInstance::weight)
                    .containsExactly(0);

            backend.register(orders.toBuilder().weight(5).build());
            assertThat(backend.fetch("orders", null).orElseThrow().instances())
                    .map(ServiceInstance::weight)
                    .containsExactly(5);

            ServiceInstance downInstance =
                    orders.toBuilder().status(InstanceStatus.DOWN).build();
            backend.register(downInstance);
            sendOverride("PUT", "OUT_OF_SERVICE");
            sendOverride("DELETE", "UNKNOWN");
            backend.register(downInstance);
            assertThat(status()).isEqualTo("DOWN");
        }
    }

    private Registration register(long generation) {
        return register("orders", generation);
    }

    private Registration register(String service, long generation) {
        Rollcall rollcall = Rollcall.builder()
                .registry(EUREKA.uri().toString())
                .drainDelay(Duration.ZERO)
                .build();
        clients.add(rollcall);
        return rollcall.register(ServiceInstance.named(service)
                .id("o-1")
                .host("127.0.0.1")
                .port(8080)
                .generation(generation)
                .build());
    }

    private static void sendOverride(String method, String status) throws IOException {
        await().atMost(AWAIT_TIMEOUT).until(() -> !status().isEmpty());
        Request request = new Request.Builder()
                .url(instanceUrl() + "/status?value=" + status)
                .method(method, RequestBody.EMPTY)
                .build();
        try (Response response = HTTP.newCall(request).execute()) {
            assertThat(response.code()).isEqualTo(200);
        }
    }

    /** Returns the status, or an empty string if the instance is not registered. */
    private static String status() throws IOException {
        Request request = new Request.Builder()
                .url(instanceUrl())
                .header("Accept", "application/json")
                .build();
        try (Response response = HTTP.newCall(request).execute()) {
            JsonNode json = response.isSuccessful()
                    ? new JsonMapper().readTree(response.body().string())
                    : null;
            return json == null ? "" : json.at("/instance/status").asString();
        }
    }

    private static String instanceUrl() {
        return "http://127.0.0.1:" + EUREKA.uri().getPort() + "/eureka/apps/ORDERS/o-1";
    }
}
