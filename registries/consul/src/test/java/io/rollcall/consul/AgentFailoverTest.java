package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryScope;
import io.rollcall.testing.process.ConsulAgent;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what happens to the former entry when an instance moves to another URL. */
@Tag("process")
class AgentFailoverTest {
    @AutoClose
    private static ConsulAgent server;

    @AutoClose
    private static ConsulAgent client;

    private final BackendContext context = TestBackends.CONTEXT.withScope(new RegistryScope());

    @AutoClose
    private final TcpProxy network = TcpProxy.to(server.uri());

    @AutoClose
    private final RegistryBackend formerBackend = connect(network.address().getPort());

    @AutoClose
    private final RegistryBackend nextBackend = connect(client.port());

    @BeforeAll
    static void start() {
        server = ConsulAgent.inMemory();
        client = ConsulAgent.clientOf(server);
    }

    private RegistryBackend connect(int port) {
        return new ConsulRegistryProvider().create(URI.create("consul://127.0.0.1:" + port + "?ttl=10m"), context);
    }

    private ServiceInstance registerAtFormerAgent(String id) {
        ServiceInstance instance =
                ServiceInstance.named("orders").id(id).host("10.0.0.1").port(80).build();
        formerBackend.register(instance);
        return instance;
    }

    private static boolean isAtFormerAgent(ServiceInstance instance) {
        return server.get("/v1/agent/services").has("orders:" + instance.id());
    }

    @Test
    void removesFormerEntry() {
        ServiceInstance instance = registerAtFormerAgent("moved");

        nextBackend.register(instance);

        assertThat(isAtFormerAgent(instance)).isFalse();
    }

    @Test
    void keepsEntryIfBothUrlsLeadToOneAgent() {
        ServiceInstance instance = registerAtFormerAgent("same");

        try (RegistryBackend aliasBackend = connect(server.port())) {
            aliasBackend.register(instance);
        }

        assertThat(isAtFormerAgent(instance)).isTrue();
    }

    @Test
    void keepsEntryInMaintenanceUntilDeregistration() {
        ServiceInstance instance = registerAtFormerAgent("maintained");
        server.put("/v1/agent/service/maintenance/orders:maintained?enable=true", "");

        nextBackend.register(instance);
        assertThat(isAtFormerAgent(instance)).isTrue();

        nextBackend.deregister(instance);
        assertThat(isAtFormerAgent(instance)).isFalse();
    }

    @Test
    void keepsNewerGenerationAtFormerAgent() {
        ServiceInstance instance = registerAtFormerAgent("replaced");
        formerBackend.register(instance.toBuilder().generation(2).build());

        nextBackend.register(instance);

        assertThat(isAtFormerAgent(instance)).isTrue();
    }

    @Test
    void waitsForNextHeartbeatIfFormerAgentHasJustFailed() {
        ServiceInstance instance = registerAtFormerAgent("interrupted");
        network.refuse();
        assertThatThrownBy(() -> formerBackend.renew(instance)).isInstanceOf(RegistryException.class);
        nextBackend.register(instance);
        network.heal();

        nextBackend.renew(instance);

        assertThat(isAtFormerAgent(instance)).isFalse();
    }

    @Test
    void removesFormerEntryIfNextHeartbeatRepeatsRegistration() {
        ServiceInstance instance = registerAtFormerAgent("rewritten");
        network.refuse();
        assertThatThrownBy(() -> formerBackend.renew(instance)).isInstanceOf(RegistryException.class);
        nextBackend.register(instance);
        network.heal();

        nextBackend.register(instance);

        assertThat(isAtFormerAgent(instance)).isFalse();
    }

    @Test
    void triesOnlyOnceIfFormerAgentIsUnreachable() {
        ServiceInstance instance = registerAtFormerAgent("stranded");
        network.refuse();
        nextBackend.register(instance);
        network.heal();

        nextBackend.renew(instance);

        assertThat(isAtFormerAgent(instance)).isTrue();
    }

    @Test
    void keepsFormerEntryUntilNewAgentReachesServers() {
        ServiceInstance instance = registerAtFormerAgent("early");
        try (ConsulAgent newAgent = ConsulAgent.unjoinedClient();
                RegistryBackend backend = connect(newAgent.port())) {
            backend.register(instance);
            backend.renew(instance);
            assertThat(isAtFormerAgent(instance)).isTrue();

            newAgent.join(server);

            await().untilAsserted(() -> {
                backend.renew(instance);
                assertThat(isAtFormerAgent(instance)).isFalse();
            });
        }
    }
}
