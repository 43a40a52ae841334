package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.rollcall.DiscoveredService;
import io.rollcall.grpc.RollcallGrpc;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that no client of an application with {@code rollcall.instance.env} calls another environment. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OwnEnvContractTest {
    private final AtomicInteger serviceCounter = new AtomicInteger();

    @AutoClose
    private final BalancedApps apps = new BalancedApps("rollcall.instance.env=prod");

    static List<ContractClient> clients() {
        return ContractClient.ALL;
    }

    @ParameterizedTest
    @MethodSource("clients")
    void httpCallsStayInOwnEnv(ContractClient client) throws IOException {
        try (MixedFleet fleet = new MixedFleet(false)) {
            assertCallsStay(client.client().apply(apps), addService(client.app(), fleet), fleet);
        }
    }

    @Test
    void grpcCallsStayInOwnEnv() throws IOException {
        try (MixedFleet fleet = new MixedFleet(true)) {
            DiscoveredService service = addService(ClientKind.FEIGN, fleet);
            ManagedChannel channel = RollcallGrpc.channel(apps.rollcall(ClientKind.FEIGN), service.name())
                    .usePlaintext()
                    .defaultServiceConfig(MixedFleet.GRPC_RETRIES)
                    .build();
            try {
                assertCallsStay(
                        (method, name, path, headers, body) -> MixedFleet.callWithGrpc(channel, path, headers),
                        service,
                        fleet);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private DiscoveredService addService(ClientKind kind, MixedFleet fleet) throws IOException {
        String name = "users-env-" + serviceCounter.incrementAndGet();
        for (String env : List.of("prod", "staging")) {
            apps.registry()
                    .add(
                            name,
                            "http://127.0.0.1:" + fleet.startServer(env),
                            instance -> instance.id(env).metadata("env", env));
        }
        DiscoveredService service = apps.rollcall(kind).service(name);
        service.awaitInstances(2, AWAIT_TIMEOUT);
        return service;
    }

    private void assertCallsStay(TestedClient client, DiscoveredService service, MixedFleet fleet) {
        assertThat(Stream.generate(() -> get(client, service, "/")).limit(10)).containsOnly("prod");

        get(client, service, MixedFleet.FAILING_PATH);
        assertThat(fleet.failingRequests).as("first attempt and retries").containsOnly("prod");

        apps.registry().deregister(service.name(), "prod");
        await().until(() -> service.instances().size() == 1);
        assertThat(get(client, service, "/")).isEqualTo("error");

        service.setPolicy(ServicePolicy.builder().require(Subset.env("staging")).build());
        await().until(() -> get(client, service, "/").equals("staging"));
    }

    private static String get(TestedClient client, DiscoveredService service, String path) {
        try {
            Reply reply = client.send("GET", service.name(), path, Map.of(), null);
            return reply.status() == 200 ? reply.body() : "error";
        } catch (Exception e) {
            return "error";
        }
    }
}
