package io.rollcall.consul;

import static io.rollcall.consul.TestClients.AWAIT_TIMEOUT;
import static io.rollcall.consul.TestClients.orders;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests Rollcall's public API against a real agent. */
@Tag("process")
class ConsulRollcallTest {
    @RegisterExtension
    static final SharedAgent AGENT = new SharedAgent();

    @Test
    void expiredLeaseDoesNotBlockRegistration() {
        ServiceInstance killedInstance =
                orders(8080).toBuilder().id("o-1").generation(9).build();
        ServiceInstance successor =
                orders(8081).toBuilder().id("o-1").generation(8).build();
        try (ConsulRegistry backend = TestBackends.of(AGENT.get(), "ttl=3s")) {
            backend.register(killedInstance);
            TestBackends.assertKind(Kind.CONFLICT, () -> backend.register(successor));

            // The agent keeps listing the instance for another minute.
            await().atMost(AWAIT_TIMEOUT).ignoreExceptions().untilAsserted(() -> backend.register(successor));

            assertThat(backend.isRegistered(successor)).isTrue();
        }
    }

    @Test
    void changeOfMetadataReachesCallers() {
        try (Rollcall rollcall = TestClients.builder(AGENT.get().uri("")).build()) {
            Registration registration =
                    rollcall.register(orders(8080).toBuilder().version("1.4.0").build());
            registration.awaitUp(AWAIT_TIMEOUT);
            rollcall.service("orders").awaitInstances(1, AWAIT_TIMEOUT);

            registration.update(change -> change.version("1.5.0").weight(0));

            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> "1.5.0".equals(onlyInstance(rollcall).version()));
            assertThat(onlyInstance(rollcall).weight()).isZero();
            assertThat(criticalChecks())
                    .as("Consul's own readers send it nothing")
                    .isOne();

            registration.update(change -> change.weight(3).metadata("tenants", "t1000,".repeat(100)));

            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(registration.problem()).contains("Shorten the metadata"));
            assertThat(criticalChecks()).as("a rejected update changes nothing").isOne();

            registration.update(change -> change.metadata("tenants", "t1000"));

            await().atMost(AWAIT_TIMEOUT).until(() -> onlyInstance(rollcall).weight() == 3);
            await().atMost(AWAIT_TIMEOUT).until(() -> criticalChecks() == 0);
        }
    }

    private static ServiceInstance onlyInstance(Rollcall rollcall) {
        return rollcall.service("orders").instances().get(0);
    }

    private static int criticalChecks() {
        return AGENT.get().get("/v1/health/state/critical").size();
    }

    @Test
    void instanceWithoutHeartbeatsGetsNoTraffic() {
        try (ConsulRegistry provider = backend("ttl=3s");
                Rollcall caller = TestClients.builder(AGENT.get().uri("")).build()) {
            long startNanos = TimeSource.system().nanoTime();
            provider.register(orders(8080));

            await().atMost(AWAIT_TIMEOUT).until(() -> hasStatus(caller, InstanceStatus.DOWN));
            assertThat(Duration.ofNanos(TimeSource.system().nanoTime() - startNanos))
                    .isGreaterThan(Duration.ofSeconds(2));

            await().atMost(AWAIT_TIMEOUT).until(() -> {
                provider.renew(orders(8080));
                return hasStatus(caller, InstanceStatus.UP);
            });
        }
    }

    private static boolean hasStatus(Rollcall caller, InstanceStatus status) {
        return caller.service("orders").instances().stream().anyMatch(instance -> instance.status() == status);
    }

    @Test
    void detectsLostRegistration() {
        try (ConsulRegistry backend = backend("")) {
            backend.register(orders(8080));
            assertThat(backend.isRegistered(orders(8080))).isTrue();

            AGENT.get().clear();

            assertThat(backend.isRegistered(orders(8080))).isFalse();
        }
    }

    @Test
    void sameIdInTwoServicesDoesNotCollide() {
        ServiceInstance users = ServiceInstance.named("users")
                .id("host-1")
                .host("10.0.0.1")
                .port(80)
                .build();
        ServiceInstance carts = ServiceInstance.named("carts")
                .id("host-1")
                .host("10.0.0.1")
                .port(81)
                .build();
        try (ConsulRegistry backend = backend("")) {
            backend.register(users);
            backend.register(carts);

            assertThat(backend.fetch("users", null).orElseThrow().instances()).containsExactly(users);
            assertThat(backend.fetch("carts", null).orElseThrow().instances()).containsExactly(carts);
        }
    }

    @Test
    void instancesAreDiscoveredByTag() {
        try (ConsulRegistry blue = backend("tag=blue&tag=eu");
                ConsulRegistry eu = backend("tag=eu");
                ConsulRegistry filteringBackend = backend("query-tag=blue&query-tag=eu")) {
            blue.register(orders(8080));
            eu.register(orders(8081));
            AGENT.get().registerForeign("{\"Name\":\"orders\",\"Port\":8082,\"Tags\":[\"eu\",\"blue\"]}");

            assertThat(filteringBackend.fetch("orders", null).orElseThrow().instances())
                    .extracting(ServiceInstance::port, instance -> instance.metadata("tag.blue"))
                    .containsExactlyInAnyOrder(tuple(8080, "true"), tuple(8082, "true"));
            assertThat(eu.fetch("orders", null).orElseThrow().instances()).hasSize(3);
        }
    }

    @Test
    void closedClientLeavesNoThread() {
        try (Rollcall rollcall = TestClients.builder(AGENT.get().uri("")).build()) {
            rollcall.register(orders(8080)).awaitUp(AWAIT_TIMEOUT);
            rollcall.service("orders").awaitInstances(1, AWAIT_TIMEOUT);
            await().atMost(AWAIT_TIMEOUT).until(() -> !backendThreads().isEmpty());
        }
        await().atMost(AWAIT_TIMEOUT).until(() -> backendThreads().isEmpty());
    }

    private static List<String> backendThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.contains(":" + AGENT.get().port()))
                .toList();
    }

    private static ConsulRegistry backend(String query) {
        return TestBackends.of(AGENT.get(), query);
    }
}
