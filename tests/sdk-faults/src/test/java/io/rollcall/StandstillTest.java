package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.RollcallListener;
import io.rollcall.event.UnconfirmedChangedEvent;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.UnconfirmedInstances;
import io.rollcall.testing.HttpInstance;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Stalls the network between instances and the registry for longer than a lease. Callers stay connected. */
class StandstillTest {
    private static final int INSTANCES = 6;
    private static final String DEAD_ID = "u-3";

    private final List<HttpInstance> instances = IntStream.range(0, INSTANCES)
            .mapToObj(i -> HttpInstance.start("users", "u-" + i))
            .toList();

    private final UnconfirmedRecorder recorder = new UnconfirmedRecorder();

    @AfterEach
    void stop() {
        instances.forEach(HttpInstance::close);
    }

    @Test
    void callersRetainInstancesAfterMassLeaseExpiry() {
        try (MockRegistry registry = builder(Duration.ZERO).start();
                TcpProxy network = TcpProxy.to(registry.uri());
                Rollcall fleet = registerFleet(network);
                Rollcall caller = Rollcall.connect(registry.uri())) {
            assertThat(fleet.registrations()).hasSize(INSTANCES);
            DiscoveredService users = caller.service("users");
            users.awaitInstances(INSTANCES, AWAIT_TIMEOUT);

            network.stall();
            await().until(() -> registry.instances("users").isEmpty());

            await().untilAsserted(() -> assertThat(users.retained()).hasSize(INSTANCES));
            assertThat(users.choose()).isNotNull();

            network.heal();
            await().until(() -> registry.instances("users").size() == INSTANCES);
            await().untilAsserted(() -> {
                assertThat(users.retained()).isEmpty();
                assertThat(users.instances()).hasSize(INSTANCES);
            });
        }
    }

    @Test
    void dropsRetainedInstanceThatRefusesConnection() {
        try (MockRegistry registry = builder(Duration.ZERO).start();
                TcpProxy network = TcpProxy.to(registry.uri());
                Rollcall fleet = registerFleet(network);
                Rollcall caller = Rollcall.connect(registry.uri())) {
            assertThat(fleet.registrations()).hasSize(INSTANCES);
            DiscoveredService users = caller.service("users");
            users.awaitInstances(INSTANCES, AWAIT_TIMEOUT);
            network.stall();
            await().until(() -> users.retained().size() == INSTANCES);

            kill(DEAD_ID);
            callUntilDropped(caller, users);

            assertThat(users.snapshot().unconfirmed())
                    .isEqualTo(new UnconfirmedInstances(survivorIds(), Set.of(), Set.of(DEAD_ID)));
            assertThat(users.explain().toString()).contains("dropped: 1 instance unconfirmed and refusing");
            network.heal();
        }
    }

    @Test
    void deadSuspectIsDropped() {
        // In real time, one late heartbeat could let a single lease expire before self-preservation starts.
        try (MockRegistry registry = builder(Duration.ofMinutes(5))
                        .clock(VirtualClock.create())
                        .start();
                TcpProxy network = TcpProxy.to(registry.uri());
                Rollcall fleet = registerFleet(network);
                Rollcall caller = Rollcall.builder()
                        .registry(registry.uri().toString())
                        .listener(recorder)
                        .build()) {
            assertThat(fleet.registrations()).hasSize(INSTANCES);
            DiscoveredService users = caller.service("users");
            users.awaitInstances(INSTANCES, AWAIT_TIMEOUT);
            network.stall();
            await().until(() -> {
                registry.clock().advance(Duration.ofMillis(300));
                return users.snapshot().unconfirmed().suspects().size() == INSTANCES;
            });

            kill(DEAD_ID);
            callUntilDropped(caller, users);

            assertThat(registry.instances("users")).hasSize(INSTANCES);
            assertThat(users.snapshot().unconfirmed())
                    .isEqualTo(new UnconfirmedInstances(Set.of(), survivorIds(), Set.of(DEAD_ID)));
            await().untilAsserted(() -> assertThat(recorder.retentions)
                    .contains(new UnconfirmedInstances(Set.of(), survivorIds(), Set.of(DEAD_ID))));

            network.heal();
            await().untilAsserted(() -> {
                registry.clock().advance(Duration.ofMillis(50)); // Runs the sweep, which clears the suspects.
                assertThat(users.snapshot().unconfirmed()).isEqualTo(UnconfirmedInstances.NONE);
                assertThat(users.instances()).hasSize(INSTANCES);
            });
        }
    }

    private static MockRegistryBuilder builder(Duration preservation) {
        return MockRegistry.builder()
                .ttl(Duration.ofSeconds(1))
                .heartbeat(Duration.ofMillis(300))
                .sweepInterval(Duration.ofMillis(50))
                .selfPreservation(preservation);
    }

    private Rollcall registerFleet(TcpProxy network) {
        Rollcall fleet = Rollcall.connect(network.uri());
        instances.forEach(instance -> fleet.register(instance.instance().build()));
        return fleet;
    }

    private void kill(String id) {
        instances.get(Integer.parseInt(id.substring(2))).close();
    }

    private static Set<String> survivorIds() {
        Set<String> ids =
                IntStream.range(0, INSTANCES).mapToObj(i -> "u-" + i).collect(Collectors.toCollection(HashSet::new));
        ids.remove(DEAD_ID);
        return ids;
    }

    /** No call fails in the meantime, because a refused connection is retried on another instance. */
    private static void callUntilDropped(Rollcall caller, DiscoveredService users) {
        Request request = new Request.Builder().url("http://users/").build();
        await().pollInterval(Duration.ofMillis(5)).until(() -> {
            try (Response response = caller.httpClient().newCall(request).execute()) {
                assertThat(response.code()).isEqualTo(200);
            }
            return users.instances().size() == INSTANCES - 1;
        });
    }

    private static final class UnconfirmedRecorder implements RollcallListener {
        private final List<UnconfirmedInstances> retentions = new CopyOnWriteArrayList<>();

        @Override
        public void onUnconfirmedChanged(UnconfirmedChangedEvent event) {
            retentions.add(event.after());
        }
    }
}
