package io.rollcall.consul;

import static io.rollcall.consul.TestClients.AWAIT_TIMEOUT;
import static io.rollcall.consul.TestClients.orders;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.security.Credentials;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checks and the maintenance mode that operators set for a Rollcall instance at a real agent. */
@Tag("process")
class ConsulOperatorTest {
    private static final ServiceInstance ORDERS =
            orders(8080).toBuilder().id("o-1").build();
    private static final String MAINTENANCE = "_service_maintenance:orders:o-1";

    @RegisterExtension
    static final SharedAgent AGENT = new SharedAgent();

    private static void setMaintenance(String path, boolean enable) {
        AGENT.get().put("/v1/agent/" + path + "?enable=" + enable, "");
    }

    private static void addCheck(String status) {
        AGENT.get().put("/v1/agent/check/register", """
                {"ID":"disk","Name":"Disk","ServiceID":"orders:o-1","TTL":"1h","Status":"%s"}""".formatted(status));
    }

    /**
     * Fault: Registering a service again cancels its maintenance mode and deletes health checks that other tools have
     * added (nomad#4537).
     */
    @Test
    void keepsOperatorChecksOnUpdate() {
        AtomicReference<String> token = new AtomicReference<>("first");
        try (ConsulRegistry backend =
                TestBackends.withSecurity(AGENT.get().uri(""), Credentials.token(token::get), null)) {
            backend.register(ORDERS);
            setMaintenance("service/maintenance/orders:o-1", true);
            addCheck("passing");

            backend.register(ORDERS.toBuilder().version("1.5.0").build());
            assertThat(checks()).containsOnly(MAINTENANCE, "disk", "rollcall-lease:orders:o-1");
            backend.renew(ORDERS.toBuilder().status(InstanceStatus.DRAINING).build());
            assertThat(checks()).contains(MAINTENANCE, "disk", "rollcall-status:orders:o-1");
            backend.renew(ORDERS);
            assertThat(checks()).containsOnly(MAINTENANCE, "disk", "rollcall-lease:orders:o-1");
            token.set("second");
            backend.renew(ORDERS);
            assertThat(checks()).containsOnly(MAINTENANCE, "disk", "rollcall-lease:orders:o-1");
        }
    }

    private static Iterable<String> checks() {
        return AGENT.get().get("/v1/agent/checks").propertyNames();
    }

    @ParameterizedTest
    @ValueSource(strings = {"service/maintenance/orders:o-1", "maintenance"})
    void instanceKnowsOfMaintenance(String path) {
        try (Rollcall rollcall = TestClients.builder(AGENT.get().uri("ttl=3s")).build()) {
            Registration orders = rollcall.register(ORDERS);
            orders.awaitUp(AWAIT_TIMEOUT);
            rollcall.service("orders").awaitInstances(1, AWAIT_TIMEOUT);
            try {
                setMaintenance(path, true);

                await().atMost(AWAIT_TIMEOUT).until(() -> orders.state() == State.DRAINING);
                assertThat(orders.isUp()).isFalse();
                assertThat(orders.problem()).contains("operator");
                orders.update(change -> change.version("1.5.0"));
                await().atMost(AWAIT_TIMEOUT)
                        .until(() -> "1.5.0".equals(discoveredInstance(rollcall).version()));
                assertThat(discoveredInstance(rollcall).status()).isEqualTo(InstanceStatus.DRAINING);
            } finally {
                setMaintenance(path, false);
            }
            orders.awaitUp(AWAIT_TIMEOUT);
            assertThat(orders.problem()).isNull();
        }
    }

    @Test
    void instanceKnowsOfAFailingCheck() {
        try (Rollcall rollcall = TestClients.builder(AGENT.get().uri("ttl=3s")).build()) {
            Registration orders = rollcall.register(ORDERS);
            orders.awaitUp(AWAIT_TIMEOUT);

            rollcall.service("orders").awaitInstances(1, AWAIT_TIMEOUT);

            addCheck("critical");

            await().atMost(AWAIT_TIMEOUT).until(() -> orders.problem() != null);
            assertThat(orders.isUp()).isFalse();
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> discoveredInstance(rollcall).status() == InstanceStatus.DOWN);
        }
    }

    /**
     * Fault: A registry lists one process twice, so the process gets twice its share of calls. This happens if the
     * process restarts with a new id after a crash, or if Nomad or another client also registers it.
     */
    @Test
    void thirdPartyDuplicateSharesStatusOfInstance() {
        try (Rollcall caller = TestClients.builder(AGENT.get().uri("")).build();
                Rollcall rollcall =
                        TestClients.builder(AGENT.get().uri("ttl=3s")).build()) {
            registerLikeNomad("task-1");
            Registration orders = rollcall.register(ORDERS);
            orders.awaitUp(AWAIT_TIMEOUT);
            awaitInstances(caller, "o-1 UP");
            for (String entry : List.of("task-1", "orders:o-1")) {
                setMaintenance("service/maintenance/" + entry, true);
                awaitInstances(caller, "o-1 DRAINING");
                setMaintenance("service/maintenance/" + entry, false);
                awaitInstances(caller, "o-1 UP");
            }

            orders.close();
            awaitInstances(caller);
            registerLikeNomad("task-2");
            awaitInstances(caller, "task-2 UP");
        } finally {
            List.of("task-1", "task-2").forEach(id -> AGENT.get().put("/v1/agent/service/deregister/" + id, ""));
        }
    }

    private static void registerLikeNomad(String id) {
        AGENT.get().put("/v1/agent/service/register", """
                {"ID":"%s","Name":"orders","Address":"%s","Port":%d}""".formatted(id, ORDERS.host(), ORDERS.port()));
    }

    private static void awaitInstances(Rollcall caller, String... instances) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(caller.service("orders").instances())
                        .extracting(instance -> instance.id().replaceAll("[.].*", "") + " " + instance.status())
                        .containsExactly(instances));
    }

    private static ServiceInstance discoveredInstance(Rollcall rollcall) {
        return rollcall.service("orders").instances().get(0);
    }
}
