package io.rollcall.consul;

import static io.rollcall.consul.TestClients.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.UnconfirmedInstances;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Stalls the connections from the instances to a real agent for longer than the TTL, while the caller stays connected.
 */
@Tag("process")
class ConsulStandstillTest {
    private static final int INSTANCES = 6;
    private static final Request REQUEST =
            new Request.Builder().url("http://orders/").build();

    @RegisterExtension
    static final SharedAgent AGENT = new SharedAgent();

    private final List<HttpInstance> instances = IntStream.range(0, INSTANCES)
            .mapToObj(i -> HttpInstance.start("orders", "o-" + i))
            .toList();
    private final TcpProxy network = TcpProxy.to(AGENT.get().uri(""));
    private final Rollcall fleet = TestClients.builder(
                    URI.create("consul://127.0.0.1:" + network.address().getPort() + "?ttl=3s"))
            .build();
    private final Rollcall caller = TestClients.builder(AGENT.get().uri("")).build();
    private final DiscoveredService orders = caller.service("orders");

    @AfterEach
    void close() {
        network.heal();
        fleet.close();
        caller.close();
        network.close();
        instances.forEach(HttpInstance::close);
    }

    @Test
    void keepsCallingIfAllLeasesExpire() {
        register();

        network.stall();
        await().atMost(AWAIT_TIMEOUT).until(() -> call() && criticalChecks() == INSTANCES);
        await().atMost(AWAIT_TIMEOUT).until(() -> call() && retainedIds().size() == INSTANCES);
        assertThat(upCount()).isEqualTo(INSTANCES);

        network.heal();
        await().atMost(AWAIT_TIMEOUT).until(() -> call() && criticalChecks() == 0);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> call()
                        && orders.snapshot().unconfirmed().equals(UnconfirmedInstances.NONE)
                        && upCount() == INSTANCES);
    }

    @Test
    void deadInstanceIsDropped() {
        register();
        network.stall();
        await().atMost(AWAIT_TIMEOUT).until(() -> retainedIds().size() == INSTANCES);

        instances.get(3).close();
        await().atMost(AWAIT_TIMEOUT).until(() -> call() && upCount() == INSTANCES - 1);

        Set<String> survivorIds =
                IntStream.range(0, INSTANCES).mapToObj(i -> "o-" + i).collect(Collectors.toCollection(HashSet::new));
        survivorIds.remove("o-3");
        assertThat(orders.snapshot().unconfirmed())
                .isEqualTo(new UnconfirmedInstances(survivorIds, Set.of(), Set.of("o-3")));
    }

    @Test
    void retainsNothingAfterDeregistrationOrFailedCheck() {
        try (ConsulRegistry backend = TestBackends.of(AGENT.get(), "")) {
            instances.forEach(instance -> backend.register(instance.instance().build()));
            orders.awaitInstances(INSTANCES, AWAIT_TIMEOUT);

            for (int i = 0; i < INSTANCES; i += 2) {
                deregister("orders:o-" + i);
                failCheck("orders:o-" + (i + 1));
                int remainingCount = INSTANCES - 2 - i;
                await().atMost(AWAIT_TIMEOUT).until(() -> upCount() == remainingCount);
                assertThat(retainedIds()).isEmpty();
            }
        }
    }

    private void register() {
        instances.forEach(instance -> fleet.register(instance.instance().build()));
        orders.awaitInstances(INSTANCES, AWAIT_TIMEOUT);
    }

    private static void deregister(String id) {
        AGENT.get().put("/v1/agent/service/deregister/" + id, "");
    }

    /** Adds a TTL check that is never updated and is therefore critical. */
    private static void failCheck(String id) {
        AGENT.get()
                .put(
                        "/v1/agent/check/register",
                        "{\"Name\":\"of " + id + "\",\"TTL\":\"1h\",\"ServiceID\":\"" + id + "\"}");
    }

    private static int criticalChecks() {
        return AGENT.get().get("/v1/health/state/critical").size();
    }

    private Set<String> retainedIds() {
        return orders.snapshot().unconfirmed().retained();
    }

    private long upCount() {
        return orders.instances().stream()
                .filter(instance -> instance.status() == InstanceStatus.UP)
                .count();
    }

    /** Makes a call, which must succeed because a rejected request is retried on another instance. */
    private boolean call() throws IOException {
        try (Response response = caller.httpClient().newCall(REQUEST).execute()) {
            assertThat(response.code()).isEqualTo(200);
        }
        return true;
    }
}
