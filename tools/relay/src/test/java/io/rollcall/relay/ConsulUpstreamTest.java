package io.rollcall.relay;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.testing.process.ServerProcess;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a site's two relays with a real Consul, which lists an instance as DOWN after its lease has expired. */
@Tag("process")
@Execution(ExecutionMode.CONCURRENT) // Each test has its own servers, and mostly waits.
class ConsulUpstreamTest {
    @Test
    void bothRelaysObeyCriticalCheckButNotExpiredLease() {
        int activePort = ServerProcess.freePort();
        int standbyPort = ServerProcess.freePort();
        try (ConsulAgent consul = ConsulAgent.inMemory();
                Relay activeRelay = startRelay(consul, activePort, standbyPort);
                Relay standbyRelay = startRelay(consul, standbyPort, activePort);
                Rollcall activeClient = connect(activeRelay);
                Rollcall standbyClient = connect(standbyRelay)) {
            List<Rollcall> clients = List.of(activeClient, standbyClient);
            activeClient.register(ServiceInstance.named("till")
                    .id("expired")
                    .host("127.0.0.1")
                    .port(1)
                    .build());
            activeClient.register(ServiceInstance.named("till")
                    .id("held")
                    .host("127.0.0.1")
                    .port(2)
                    .build());
            await().until(() -> consul.get("/v1/health/service/till?passing").size() == 2);

            // Consul fails this check when the TTL has passed.
            consul.put("/v1/agent/check/fail/rollcall-lease:" + findConsulId(consul, "expired"), "");
            await().until(() -> consul.get("/v1/health/service/till?passing").size() == 1);
            consul.put("/v1/agent/check/register", """
                    {"Name": "hold", "ServiceID": "%s", "TTL": "1h", "Status": "critical"}
                    """.formatted(findConsulId(consul, "held")));
            awaitStatuses(clients, Map.of("expired", InstanceStatus.UP, "held", InstanceStatus.DRAINING));

            consul.put("/v1/agent/check/deregister/hold", "");
            awaitStatuses(clients, Map.of("expired", InstanceStatus.UP, "held", InstanceStatus.UP));
            assertThat(consul.get("/v1/health/service/till?passing"))
                    .as("the lease was not renewed")
                    .hasSize(1);
        }
    }

    /** With one blocking query for two services, both the relay and its Consul client poll one service. */
    @Test
    void passesOnChangesOfPolledServices() {
        List<String> services = List.of("prices", "stock");
        try (ConsulAgent consul = ConsulAgent.inMemory();
                Relay relay = Relay.to(
                                LongTimeouts.builder(consul.uri("queries=1")).discoveryTtl(Duration.ofHours(1)))
                        .server(options -> options.port(0))
                        .start();
                Rollcall client = LongTimeouts.builder(
                                URI.create("consul://127.0.0.1:" + relay.uri().getPort() + "?queries=1"))
                        .discoveryTtl(Duration.ofHours(1))
                        .build()) {
            services.forEach(service -> register(consul, service, 1));
            services.forEach(service -> client.service(service).onChange(event -> {}));
            // The first poll reads the whole list, so only the second change is certain to need the index.
            for (int port = 2; port <= 3; port++) {
                for (String service : services) {
                    register(consul, service, port);
                }
                for (String service : services) {
                    client.service(service).awaitInstances(port, AWAIT_TIMEOUT);
                }
            }
        }
    }

    private static void register(ConsulAgent consul, String service, int port) {
        consul.registerForeign("{\"ID\":\"%1$s-%2$d\",\"Name\":\"%1$s\",\"Port\":%2$d}".formatted(service, port));
    }

    private static Relay startRelay(ConsulAgent consul, int port, int otherPort) {
        return Relay.to(LongTimeouts.builder(consul.uri("ttl=60m")).heartbeatInterval(Duration.ofMinutes(20)))
                .server(options -> options.port(port))
                .register("till")
                .otherRelay(LongTimeouts.builder(URI.create("http://127.0.0.1:" + otherPort + "/relayed")))
                .start();
    }

    private static Rollcall connect(Relay relay) {
        return LongTimeouts.builder(relay.uri()).drainDelay(Duration.ZERO).build();
    }

    private static String findConsulId(ConsulAgent consul, String id) {
        return consul.get("/v1/agent/services").propertyNames().stream()
                .filter(name -> name.contains(id))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitStatuses(List<Rollcall> clients, Map<String, InstanceStatus> statuses) {
        for (Rollcall client : clients) {
            await().untilAsserted(() -> assertThat(readStatuses(client)).isEqualTo(statuses));
        }
    }

    private static Map<String, InstanceStatus> readStatuses(Rollcall client) {
        return client.service("till").instances().stream()
                .collect(Collectors.toMap(ServiceInstance::id, ServiceInstance::status));
    }
}
