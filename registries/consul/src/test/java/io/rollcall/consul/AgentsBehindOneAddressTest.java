package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.testing.process.ServerProcess;
import io.rollcall.testing.process.Tunnel;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests two real agents behind a TCP load balancer that gives each connection to the next agent. */
@Tag("process")
class AgentsBehindOneAddressTest {
    @AutoClose
    private final ConsulAgent server = ConsulAgent.inMemory();

    @AutoClose
    private final ConsulAgent client = ConsulAgent.clientOf(server);

    private final int port = ServerProcess.freePort();

    @AutoClose
    private final Tunnel loadBalancer;

    @AutoClose
    private final ConsulRegistry backend = connect(port);

    AgentsBehindOneAddressTest() throws IOException {
        loadBalancer = Tunnel.openRoundRobin(port, List.of(client.port(), server.port()));
    }

    private static ConsulRegistry connect(int port) {
        return TestBackends.of(URI.create("consul://127.0.0.1:" + port + "?ttl=60m"), WatchConfig.of(50));
    }

    private static ServiceInstance orders(int number, InstanceStatus status) {
        return ServiceInstance.named("orders")
                .id("o-" + number)
                .host("10.0.0.1")
                .port(8000 + number)
                .status(status)
                .build();
    }

    @Test
    void concurrentRegistrationsStayAtTheirAgentsUntilTheyEnd() throws Exception {
        backend.watch(Set.of("orders"), new RecordingListener());
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Callable<Object>> lifecycles = IntStream.range(0, 6)
                    .mapToObj(number -> Executors.callable(() -> runLifecycle(number)))
                    .toList();
            for (Future<Object> lifecycle : threads.invokeAll(lifecycles)) {
                lifecycle.get();
            }
        } finally {
            threads.shutdown();
        }

        assertThat(server.get("/v1/agent/services")).isEmpty();
        assertThat(client.get("/v1/agent/services")).isEmpty();
    }

    private void runLifecycle(int number) {
        backend.register(orders(number, InstanceStatus.STARTING));
        backend.renew(orders(number, InstanceStatus.UP));
        backend.isRegistered(orders(number, InstanceStatus.UP));
        backend.renew(orders(number, InstanceStatus.DRAINING));
        backend.deregister(orders(number, InstanceStatus.DRAINING));
    }

    @Test
    void heartbeatsKeepMaintenanceMode() {
        ServiceInstance instance = orders(1, InstanceStatus.UP);
        backend.register(instance);
        client.put("/v1/agent/service/maintenance/orders:o-1?enable=true", "");

        for (int i = 0; i < 3; i++) {
            assertThat(backend.renew(instance).orElseThrow().operatorStatus()).isEqualTo(InstanceStatus.DRAINING);
        }
    }

    @Test
    void leavesAgentThatHasLostItsServers() throws IOException {
        int otherPort = ServerProcess.freePort();
        try (ConsulAgent cutOffAgent = ConsulAgent.unjoinedClient();
                Tunnel otherBalancer = Tunnel.openRoundRobin(otherPort, List.of(cutOffAgent.port(), server.port()));
                ConsulRegistry otherBackend = connect(otherPort)) {
            ServiceInstance instance = orders(1, InstanceStatus.UP);
            otherBackend.register(instance);

            otherBackend.isRegistered(instance);

            TestBackends.assertKind(Kind.NOT_FOUND, () -> otherBackend.renew(instance));
        }
    }

    @Test
    void manyRegistrationsShareFourConnections() {
        List<ServiceInstance> instances = IntStream.range(0, 40)
                .mapToObj(i -> orders(i, InstanceStatus.UP))
                .toList();
        try (TcpProxy proxy = TcpProxy.to(server.uri())) {
            try (ConsulRegistry proxiedBackend = connect(proxy.address().getPort())) {
                instances.forEach(proxiedBackend::register);
                assertThat(proxy.connections()).isEqualTo(4);
            }
            await().until(() -> proxy.connections() == 0);
        }
    }
}
