package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.registration.Registration;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that one bad URL does no harm. All clients have the same seed, so one order of the URLs starts at the bad node,
 * and the other order is the control.
 */
@Execution(ExecutionMode.CONCURRENT)
class RegistryUrlListTest {
    /** A frozen node must cost the short timeout of 2 s, and not the 8 s of a sole node. */
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(7);

    @AutoClose
    private final MockRegistry healthyNode = startNode();

    @AutoClose
    private final MockRegistry badNode = startNode();

    private final WatchState watch = new WatchState();

    static Stream<Arguments> protocolsFaultsAndOrders() {
        return Stream.of("http://%s", "consul://%s", "eureka://%s?poll=1s", "nacos://%s?push=false&poll=1s")
                .flatMap(url -> Stream.of("refuses", "hangs", "401", "403", "404", "503")
                        .flatMap(fault -> Stream.of(Arguments.of(url, fault, false), Arguments.of(url, fault, true))));
    }

    @ParameterizedTest
    @MethodSource("protocolsFaultsAndOrders")
    void newProcessRegistersAtHealthyNode(String url, String fault, boolean reversed) {
        breakNode(fault);
        try (Rollcall client = connect(url, reversed)) {
            Registration registration = register(client);

            awaitFailoverBeforeLongTimeout();
            assertListedUntilClosed(registration);
        }
    }

    @ParameterizedTest
    @MethodSource("protocolsFaultsAndOrders")
    void newProcessLooksUpAndWatchesAtHealthyNode(String url, String fault, boolean reversed) {
        healthyNode.add("users", "http://127.0.0.1:9001");
        breakNode(fault);
        try (Rollcall client = connect(url, reversed)) {
            DiscoveredService users = client.service("users");
            users.ready();

            awaitFailoverBeforeLongTimeout();
            users.awaitInstances(1, AWAIT_TIMEOUT);
            await("the watch").until(() -> watch.connected);
            assertSeesNewInstance(users);
        }
    }

    @ParameterizedTest
    @MethodSource("protocolsFaultsAndOrders")
    void runningProcessMovesToHealthyNode(String url, String fault, boolean reversed) {
        try (Rollcall client = connect(url, reversed)) {
            Registration registration = register(client);
            registration.awaitUp(AWAIT_TIMEOUT);

            breakNode(fault);

            assertListedUntilClosed(registration);
        }
    }

    /** The node's clock stands still, so that no expiry can pass for a deregistration. */
    private static MockRegistry startNode() {
        return MockRegistry.builder()
                .clock(VirtualClock.create())
                .refreshCallers(false)
                .start();
    }

    private void breakNode(String fault) {
        switch (fault) {
            case "refuses" -> badNode.stop();
            case "hangs" -> badNode.faults().on().hang().untilCleared();
            default ->
                badNode.faults().on().respond(Integer.parseInt(fault), "").untilCleared();
        }
    }

    private Rollcall connect(String url, boolean reversed) {
        String healthyUrl = url.formatted(healthyNode.uri().getAuthority());
        String badUrl = url.formatted(badNode.uri().getAuthority());
        return Rollcall.builder()
                .registry(reversed ? badUrl + "," + healthyUrl : healthyUrl + "," + badUrl)
                .randomness(Randomness.seeded(1))
                .host("127.0.0.1")
                .heartbeatInterval(Duration.ofMillis(500))
                .drainDelay(Duration.ZERO)
                .lookupTimeout(AWAIT_TIMEOUT)
                .discoveryTtl(Duration.ofHours(1))
                .listener(watch)
                .build();
    }

    private static Registration register(Rollcall client) {
        return client.register(ServiceInstance.named("orders").port(8080).build());
    }

    private void awaitFailoverBeforeLongTimeout() {
        await("the first request")
                .until(() ->
                        !badNode.requests().isEmpty() || !healthyNode.requests().isEmpty());
        await("the failover")
                .atMost(FAILOVER_TIMEOUT)
                .until(() -> !healthyNode.requests().isEmpty());
    }

    private void assertSeesNewInstance(DiscoveredService users) {
        // The second change cannot be found by a fetch that was scheduled before the watch connected.
        for (int count = 2; count <= 3; count++) {
            healthyNode.add("users", "http://127.0.0.1:900" + count);
            await("the new instance")
                    .until(() -> users.instances().size()
                            == healthyNode.instances("users").size());
        }
    }

    private void assertListedUntilClosed(Registration registration) {
        await().untilAsserted(() -> assertThat(healthyNode.instances("orders")).hasSize(1));
        registration.closeAsync();
        await().untilAsserted(() -> assertThat(healthyNode.instances("orders")).isEmpty());
    }

    private static final class WatchState implements InstrumentationListener {
        volatile boolean connected;

        @Override
        public void onWatchChanged(WatchChangedEvent event) {
            connected = event.connected();
        }
    }
}
