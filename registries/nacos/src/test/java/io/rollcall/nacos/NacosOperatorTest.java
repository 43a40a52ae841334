package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.process.NacosProcess;
import io.rollcall.time.TimeSource;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests operator edits on a real server. The Nacos console saves every field that it shows, and saved fields override
 * registered values.
 */
@Tag("slow")
@ParameterizedClass
@EnumSource
class NacosOperatorTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    /** A duration that spans several heartbeats. */
    private static final Duration A_WHILE = Duration.ofSeconds(8);

    @SuppressWarnings("NullAway.Init") // Started before the tests of each Nacos version.
    private static NacosProcess server;

    private final String namespace = NacosProcess.newNamespace();
    private final List<Rollcall> open = new ArrayList<>();
    private final RegistryBackend callers;

    NacosOperatorTest(NacosProcess.Version version) {
        assertThat(version).isNotNull();
        callers = new NacosRegistryProvider()
                .create(server.uri("namespace=" + namespace), BackendContext.of(TimeSource.system(), SOON));
    }

    @BeforeParameterizedClassInvocation
    static void launch(NacosProcess.Version version) {
        server = NacosProcess.start(version);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        server.close();
    }

    @AfterEach
    void close() {
        open.forEach(Rollcall::close);
        callers.close();
    }

    @Test
    @Tag("F74")
    void editKeepsNobodyDown() {
        Registration orders = register(1, InstanceStatus.DOWN);
        edit(shown(), true);
        orders.setStatus(InstanceStatus.UP);
        awaitFound(found -> found.status() == InstanceStatus.UP);
        await().atMost(SOON).until(this::isHealthy);

        orders.setStatus(InstanceStatus.DOWN);
        awaitFound(found -> found.status() == InstanceStatus.DOWN);
        edit(shown(), true);
        orders.close();
        register(2, InstanceStatus.UP);

        awaitFound(found -> found.status() == InstanceStatus.UP && found.generation() == 2 && found.weight() == 100);
    }

    @Test
    @Tag("F74")
    void changesArriveAfterAnEdit() {
        Registration orders = register(1, InstanceStatus.UP);
        ObjectNode edited = shown().put("weight", 5);
        edited.withObject("metadata").put("colour", "green");
        edit(edited, true);
        orders.update(instance -> instance.version("2.0.0"));
        awaitFound(found -> "2.0.0".equals(found.version()) && found.weight() == 500);
        awaitFound(found -> "green".equals(found.metadata("colour")));

        orders.drain();

        awaitFound(found -> found.status() == InstanceStatus.DRAINING);
        await().during(A_WHILE).atMost(SOON).until(() -> !isHealthy());
    }

    @Test
    @Tag("F74")
    void operatorsWordStays() {
        Registration orders = register(1, InstanceStatus.UP);
        orders.awaitUp(SOON);
        ObjectNode shown = shown();
        edit(shown, false);
        await().atMost(SOON).until(() -> orders.state() == State.DRAINING);
        assertThat(orders.problem()).contains("operator");

        Registration successor = register(2, InstanceStatus.UP);
        await().atMost(SOON).until(() -> successor.state() == State.DRAINING);
        edit(shown.put("weight", 0), true);
        awaitFound(found -> found.weight() == 0 && found.generation() == 2);
        await().during(A_WHILE).atMost(SOON).until(() -> successor.state() == State.DRAINING);

        edit(shown.put("weight", 1), true);
        successor.awaitUp(SOON);
        assertThat(successor.problem()).isNull();
    }

    private Registration register(long generation, InstanceStatus status) {
        Rollcall rollcall = Rollcall.builder()
                .registry(server.uri("ttl=3s&namespace=" + namespace).toString())
                .build();
        open.add(rollcall);
        return rollcall.register(ServiceInstance.named("orders")
                .id("o-1")
                .host("127.0.0.1")
                .port(8080)
                .generation(generation)
                .version(generation + ".0.0")
                .status(status)
                .build());
    }

    private void awaitFound(Predicate<ServiceInstance> like) {
        await().atMost(SOON)
                .until(
                        () -> callers.fetch("orders", null).orElseThrow().instances(),
                        found -> found.size() == 1 && like.test(found.get(0)));
    }

    /** Returns the instance as the console shows it. */
    private ObjectNode shown() {
        return (ObjectNode) await().atMost(SOON)
                .until(() -> listed(false), list -> !list.isEmpty())
                .get(0);
    }

    /** Returns whether native Nacos clients would call the instance. */
    private boolean isHealthy() {
        return !listed(true).isEmpty();
    }

    private JsonNode listed(boolean healthyOnly) {
        String list = server.list("serviceName=orders&namespaceId=" + namespace + "&healthyOnly=" + healthyOnly);
        return new JsonMapper().readTree(list).path("hosts");
    }

    private void edit(ObjectNode instance, boolean enabled) {
        String metadata = URLEncoder.encode(instance.path("metadata").toString(), StandardCharsets.UTF_8);
        server.edit("serviceName=orders&namespaceId=" + namespace + "&ip=127.0.0.1&port=8080&ephemeral=true&weight="
                + instance.path("weight").asDouble() + "&enabled=" + enabled + "&metadata=" + metadata);
    }
}
