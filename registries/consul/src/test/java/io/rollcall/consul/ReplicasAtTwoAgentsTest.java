package io.rollcall.consul;

import static io.rollcall.consul.Connected.AWAIT_TIMEOUT;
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
        try (Rollcall older = Connected.to(server.uri("ttl=10m")).build();
                Rollcall newer = Connected.to(client.uri("ttl=10m")).build()) {
            older.register(replica("orders").build()).awaitUp(AWAIT_TIMEOUT);
            newer.register(replica("orders").status(InstanceStatus.STARTING).build());
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> server.get("/v1/health/service/orders").size() == 2);

            DiscoveredService orders = older.service("orders");

            assertThat(orders.awaitInstances(1, AWAIT_TIMEOUT).instances())
                    .extracting(ServiceInstance::status)
                    .containsExactly(InstanceStatus.UP);
        }
    }

    @Test
    void olderReplicaMovesToANewIdAndRemovesItsFormerEntry() {
        try (Rollcall older = Connected.to(server.uri(""))
                        .heartbeatInterval(Duration.ofMillis(100))
                        .build();
                Rollcall newer = Connected.to(client.uri("")).build()) {
            Registration first = older.register(replica("stock").build());
            first.awaitUp(AWAIT_TIMEOUT);
            String defaultId =
                    newer.register(replica("stock").build()).instance().id();

            await().atMost(AWAIT_TIMEOUT).until(() -> !first.instance().id().equals(defaultId));

            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(server.get("/v1/agent/services").propertyNames())
                                    .containsExactly("stock:" + first.instance().id()));
        }
    }
}
