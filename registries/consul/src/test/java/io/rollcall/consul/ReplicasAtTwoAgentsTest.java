package io.rollcall.consul;

import static io.rollcall.consul.TestClients.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.process.ConsulAgent;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas behind one address have the same default id, and each registers at the agent of its node. */
@Tag("process")
class ReplicasAtTwoAgentsTest {
    private static ConsulAgent server;
    private static ConsulAgent client;

    @BeforeAll
    static void start() {
        server = ConsulAgent.inMemory();
        client = ConsulAgent.clientOf(server);
    }

    @AfterAll
    static void stop() throws Exception {
        ConsulAgent.closeAll(client, server);
    }

    private static ServiceInstance.Builder replica(String service) {
        return ServiceInstance.named(service).host("10.0.0.1").port(8080);
    }

    @Test
    void startingReplicaDoesNotHideTheReplicaAtAnotherAgent() {
        try (Rollcall olderReplica = TestClients.builder(server.uri("ttl=10m")).build();
                Rollcall newerReplica =
                        TestClients.builder(client.uri("ttl=10m")).build()) {
            olderReplica.register(replica("orders").build()).awaitUp(AWAIT_TIMEOUT);
            newerReplica.register(
                    replica("orders").status(InstanceStatus.STARTING).build());
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> server.get("/v1/health/service/orders").size() == 2);

            DiscoveredService orders = olderReplica.service("orders");

            assertThat(orders.awaitInstances(1, AWAIT_TIMEOUT).instances())
                    .extracting(ServiceInstance::status)
                    .containsExactly(InstanceStatus.UP);
        }
    }

    @Test
    void olderReplicaMovesToANewIdAndRemovesItsFormerEntry() {
        try (Rollcall olderReplica = TestClients.builder(server.uri(""))
                        .heartbeatInterval(Duration.ofMillis(100))
                        .build();
                Rollcall newerReplica = TestClients.builder(client.uri("")).build()) {
            Registration registration = olderReplica.register(replica("stock").build());
            registration.awaitUp(AWAIT_TIMEOUT);
            String defaultId =
                    newerReplica.register(replica("stock").build()).instance().id();

            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> !registration.instance().id().equals(defaultId));

            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(
                                    server.get("/v1/agent/services").propertyNames())
                            .containsExactly("stock:" + registration.instance().id()));
        }
    }
}
