package io.rollcall.nacos;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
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
    /** A duration that spans several heartbeats. */
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(8);

    @SuppressWarnings("NullAway.Init") // Started before the tests of each Nacos version.
    private static NacosProcess server;

    private final String namespace = NacosProcess.newNamespace();
    private final List<Rollcall> clients = new ArrayList<>();
    private final RegistryBackend caller;

    NacosOperatorTest(NacosProcess.Version version) {
        assertThat(version).isNotNull();
        caller = new NacosRegistryProvider()
                .create(server.uri("namespace=" + namespace), BackendContext.of(TimeSource.system(), AWAIT_TIMEOUT));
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
        clients.forEach(Rollcall::close);
        caller.close();
    }

    /**
     * Fault: An edit in the Nacos console overrides all metadata that an instance registers. An instance that was DOWN
     * during the edit stays DOWN, even after a restart.
     */
    @Test
    void becomesUpAfterEditWhileDown() {
        Registration orders = register(1, InstanceStatus.DOWN);
        edit(consoleEntry(), true);
        orders.setStatus(InstanceStatus.UP);
        awaitInstance(instance -> instance.status() == InstanceStatus.UP);
        await().until(this::isHealthy);

        orders.setStatus(InstanceStatus.DOWN);
        awaitInstance(instance -> instance.status() == InstanceStatus.DOWN);
        edit(consoleEntry(), true);
        orders.close();
        register(2, InstanceStatus.UP);

        awaitInstance(instance ->
                instance.status() == InstanceStatus.UP && instance.generation() == 2 && instance.weight() == 100);
    }

    @Test
    void changesArriveAfterAnEdit() {
        Registration orders = register(1, InstanceStatus.UP);
        ObjectNode entry = consoleEntry().put("weight", 5);
        entry.withObject("metadata").put("colour", "green");
        edit(entry, true);
        orders.update(instance -> instance.version("2.0.0"));
        awaitInstance(instance -> "2.0.0".equals(instance.version()) && instance.weight() == 500);
        awaitInstance(instance -> "green".equals(instance.metadata("colour")));

        orders.drain();

        awaitInstance(instance -> instance.status() == InstanceStatus.DRAINING);
        await().during(OBSERVATION_PERIOD).until(() -> !isHealthy());
    }

    @Test
    void keepsOverrideAfterRestart() {
        Registration orders = register(1, InstanceStatus.UP);
        orders.awaitUp(AWAIT_TIMEOUT);
        ObjectNode entry = consoleEntry();
        edit(entry, false);
        await().until(() -> orders.state() == State.DRAINING);
        assertThat(orders.problem()).contains("operator");

        Registration successor = register(2, InstanceStatus.UP);
        await().until(() -> successor.state() == State.DRAINING);
        edit(entry.put("weight", 0), true);
        awaitInstance(instance -> instance.weight() == 0 && instance.generation() == 2);
        await().during(OBSERVATION_PERIOD).until(() -> successor.state() == State.DRAINING);

        edit(entry.put("weight", 1), true);
        successor.awaitUp(AWAIT_TIMEOUT);
        assertThat(successor.problem()).isNull();
    }

    @Test
    void deletingSavedStateKeysKeepsCurrentState() {
        Registration orders = register(1, InstanceStatus.UP);
        edit(consoleEntry(), true);
        orders.update(instance -> instance.version("2.0.0"));
        await().until(() -> listStateKeys().size() > 1);

        ObjectNode entry = consoleEntry();
        entry.withObject("metadata").remove(listStateKeys());
        edit(entry, true);

        await().until(() -> listStateKeys().size() == 1);
        awaitInstance(instance -> instance.id().equals("o-1") && "2.0.0".equals(instance.version()));
    }

    private List<String> listStateKeys() {
        return consoleEntry().path("metadata").propertyNames().stream()
                .filter(StateEntry::isKey)
                .toList();
    }

    private Registration register(long generation, InstanceStatus status) {
        Rollcall rollcall = Rollcall.builder()
                .registry(server.uri("ttl=3s&namespace=" + namespace).toString())
                .build();
        clients.add(rollcall);
        return rollcall.register(ServiceInstance.named("orders")
                .id("o-1")
                .host("127.0.0.1")
                .port(8080)
                .generation(generation)
                .version(generation + ".0.0")
                .status(status)
                .build());
    }

    private void awaitInstance(Predicate<ServiceInstance> condition) {
        await().until(
                        () -> caller.fetch("orders", null).orElseThrow().instances(),
                        instances -> instances.size() == 1 && condition.test(instances.get(0)));
    }

    /** Returns the instance as the console shows it. */
    private ObjectNode consoleEntry() {
        return (ObjectNode)
                await().until(() -> listEntries(false), list -> !list.isEmpty()).get(0);
    }

    /** Returns whether native Nacos clients would call the instance. */
    private boolean isHealthy() {
        return !listEntries(true).isEmpty();
    }

    private JsonNode listEntries(boolean healthyOnly) {
        String list = server.list("serviceName=orders&namespaceId=" + namespace + "&healthyOnly=" + healthyOnly);
        return new JsonMapper().readTree(list).path("hosts");
    }

    private void edit(ObjectNode instance, boolean enabled) {
        String metadata = URLEncoder.encode(instance.path("metadata").toString(), StandardCharsets.UTF_8);
        server.edit("serviceName=orders&namespaceId=" + namespace + "&ip=127.0.0.1&port=8080&ephemeral=true&weight="
                + instance.path("weight").asDouble() + "&enabled=" + enabled + "&metadata=" + metadata);
    }
}
