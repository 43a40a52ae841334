package io.rollcall.mock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.http.Api;
import io.rollcall.mock.internal.http.EventStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests self-preservation when heartbeats are lost. The TTL is 6 s, and each instance sends a heartbeat every 2 s. */
class PreservationTest {
    private final VirtualClock clock = VirtualClock.create();

    @AutoClose
    private MockRegistry registry = builder().start();

    private MockRegistryBuilder builder() {
        return MockRegistry.builder()
                .clock(clock)
                .ttl(Duration.ofSeconds(6))
                .heartbeat(Duration.ofSeconds(2))
                .sweepInterval(Duration.ofMillis(500))
                .selfPreservation(Duration.ofMinutes(5));
    }

    /**
     * Fault: The network between a fleet and its registry fails. Leases expire one after another, and callers lose
     * instances that they can still reach.
     */
    @Test
    void preservesInstancesWhenAllHeartbeatsAreLost() throws IOException {
        register("orders", 6);
        advanceWithHeartbeats("orders", 6, 5);
        try (EventStream stream = EventStream.open(registry.uri(), "service=orders")) {
            assertThat(stream.next().instanceIds()).hasSize(6);

            clock.advance(Duration.ofSeconds(16));

            assertThat(registry.instances("orders")).hasSize(6);
            assertThat(suspects("orders")).isEqualTo(6);
            advanceWithHeartbeats("orders", 6, 3);
            assertThat(registry.instances("orders")).hasSize(6);
            assertThat(suspects("orders")).isZero();
        }
    }

    @Test
    void overdueInstanceCanBeReplaced() {
        register("orders", 6);
        registry.register(RegistrationRequest.of("orders", "10.0.0.1", 8080)
                .id("i-0")
                .generation(9)
                .build());
        clock.advance(Duration.ofSeconds(16));
        assertThat(suspects("orders")).isEqualTo(6);

        registry.register(RegistrationRequest.of("orders", "10.0.0.1", 9090)
                .id("i-0")
                .generation(8)
                .build());

        assertThat(registry.instances("orders")).anyMatch(instance -> instance.port() == 9090);
        clock.advance(Duration.ofMillis(500));
        assertThat(suspects("orders")).isEqualTo(5);
    }

    @Test
    void expiresSingleDeadInstance() {
        register("orders", 6);

        advanceWithHeartbeats("orders", 5, 7);

        assertThat(ids("orders")).containsExactly("i-0", "i-1", "i-2", "i-3", "i-4");
        assertThat(departures("orders")).containsExactly("i-5 ended");
    }

    @Test
    void expiresDeadInstanceWhenOthersRecover() {
        register("orders", 6);
        clock.advance(Duration.ofSeconds(16));
        assertThat(registry.instances("orders")).hasSize(6);

        advanceWithHeartbeats("orders", 5, 4);

        assertThat(ids("orders")).containsExactly("i-0", "i-1", "i-2", "i-3", "i-4");
    }

    @Test
    @Tag("extended")
    void preservesServiceWhenMostHeartbeatsAreLost() {
        register("orders", 3);
        register("users", 100);
        advanceWithHeartbeats("users", 100, 8);

        assertThat(registry.instances("orders")).hasSize(3);
        assertThat(suspects("orders")).isEqualTo(3);
        advanceWithHeartbeats("users", 99, 7);
        assertThat(registry.instances("users")).hasSize(99);
    }

    @Test
    void stopsPreservingAfterMaxDuration() {
        register("orders", 6);

        clock.advance(Duration.ofMinutes(5));
        assertThat(registry.instances("orders")).hasSize(6);
        clock.advance(Duration.ofSeconds(7));

        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    @Tag("extended")
    void expiresInstancesOfSmallServices() {
        register("orders", 1);
        register("bills", 2);
        register("users", 40);

        advanceWithHeartbeats("users", 40, 7);

        assertThat(registry.instances("orders")).isEmpty();
        assertThat(registry.instances("bills")).isEmpty();
    }

    @Test
    void expiresMinorityOfAService() {
        register("orders", 6);
        register("users", 40);

        advanceWithHeartbeats(Map.of("users", 40, "orders", 4), 7);

        assertThat(registry.instances("orders")).hasSize(4);
    }

    @Test
    @Tag("extended")
    void preservesServiceWhoseLeasesExpireGradually() {
        register("orders", 3);
        register("users", 40);

        for (int survivors = 3; survivors > 0; survivors--) {
            advanceWithHeartbeats(Map.of("users", 40, "orders", survivors), 4);
        }
        advanceWithHeartbeats("users", 40, 10);

        assertThat(ids("orders")).containsExactly("i-0", "i-1");
    }

    @Test
    void preservesLeasesThatExpireGradually() {
        register("orders", 6);

        for (int survivors = 6; survivors > 0; survivors--) {
            advanceWithHeartbeats("orders", survivors, 4);
        }
        clock.advance(Duration.ofSeconds(10));

        assertThat(ids("orders")).containsExactly("i-0", "i-1", "i-2", "i-3", "i-4");
        assertThat(suspects("orders")).isEqualTo(5);
    }

    @Test
    void expiresEachIsolatedFailure() {
        register("orders", 6);

        for (int survivors = 5; survivors > 2; survivors--) {
            advanceWithHeartbeats("orders", survivors, 14);
            assertThat(registry.instances("orders")).hasSize(survivors);
        }
    }

    @Test
    @Tag("extended")
    void expiresNormallyAfterServicePreservationEnds() {
        registry.close();
        registry = builder().selfPreservation(Duration.ofSeconds(20)).start();
        register("users", 40);
        register("orders", 10);
        advanceWithHeartbeats(Map.of("users", 40, "orders", 4), 24);
        assertThat(registry.instances("orders")).hasSize(10);
        advanceWithHeartbeats(Map.of("users", 40, "orders", 4), 2);
        assertThat(registry.instances("orders")).hasSize(4);

        advanceWithHeartbeats(Map.of("users", 40, "orders", 3), 7);

        assertThat(registry.instances("orders")).hasSize(3);
    }

    @Test
    void expiresNormallyAfterGlobalPreservationEnds() {
        registry.close();
        registry = builder().selfPreservation(Duration.ofSeconds(20)).start();
        List<String> services = List.of("a", "b", "c", "d", "e");
        services.forEach(service -> register(service, 2));
        advanceWithHeartbeats(Map.of("d", 2, "e", 2), 24);
        assertThat(registry.instances()).hasSize(10);
        advanceWithHeartbeats(Map.of("d", 2, "e", 2), 2);
        assertThat(registry.instances()).hasSize(4);

        advanceWithHeartbeats(Map.of("d", 2, "e", 1), 7);

        assertThat(registry.instances()).hasSize(3);
    }

    @Test
    void isDisabledByDefault() {
        registry.close();
        registry = MockRegistry.builder()
                .clock(clock)
                .ttl(Duration.ofSeconds(6))
                .heartbeat(Duration.ofSeconds(2))
                .start();
        register("orders", 6);

        clock.advance(Duration.ofSeconds(6));

        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void departuresHaveAReason() {
        register("orders", 3);
        registry.deregister("orders", "i-0");
        registry.register(RegistrationRequest.of("orders", "10.0.0.1", 8080)
                .id("i-1")
                .status(RegisteredStatus.DRAINING)
                .build());
        registry.deregister("orders", "i-1");

        assertThat(departures("orders")).containsExactly("i-0 deregistered", "i-1 drained");
        register("orders", 1);
        assertThat(departures("orders")).containsExactly("i-1 drained");
    }

    @Test
    void departuresAreBounded() {
        register("orders", 42);
        for (int i = 2; i < 42; i++) {
            registry.deregister("orders", "i-" + i);
        }
        assertThat(departures("orders"))
                .hasSize(32)
                .startsWith("i-10 deregistered")
                .endsWith("i-41 deregistered");

        advanceWithHeartbeats("orders", 2, 11);
        register("users", 1);
        registry.deregister("orders", "i-1");
        assertThat(departures("orders")).hasSize(32);
        advanceWithHeartbeats("orders", 1, 2);
        register("orders", 3);

        assertThat(departures("orders")).isEmpty();
    }

    private void register(String service, int count) {
        for (int i = 0; i < count; i++) {
            registry.register(RegistrationRequest.of(service, "10.0.0.1", 8080)
                    .id("i-" + i)
                    .build());
        }
    }

    private void advanceWithHeartbeats(String service, int count, int seconds) {
        advanceWithHeartbeats(Map.of(service, count), seconds);
    }

    /** Advances the clock while the first instances of each service send a heartbeat every 2 s. */
    private void advanceWithHeartbeats(Map<String, Integer> counts, int seconds) {
        Api api = Api.of(registry);
        for (int step = 0; step < seconds; step++) {
            int firstIndex = step % 2;
            counts.forEach((service, count) -> {
                for (int i = firstIndex; i < count; i += 2) {
                    api.heartbeat(service, "i-" + i, "{}");
                }
            });
            clock.advance(Duration.ofSeconds(1));
        }
    }

    private List<String> ids(String service) {
        return registry.instances(service).stream().map(RegisteredInstance::id).toList();
    }

    private long suspects(String service) {
        return StreamSupport.stream(list(service).get("instances").spliterator(), false)
                .filter(instance -> instance.path("suspect").booleanValue(false))
                .count();
    }

    private List<String> departures(String service) {
        return StreamSupport.stream(list(service).path("departures").spliterator(), false)
                .map(departure -> departure.get("instanceId").stringValue() + " "
                        + departure.get("reason").stringValue())
                .toList();
    }

    private JsonNode list(String service) {
        return Api.of(registry).get("/services/" + service + "/instances").json();
    }
}
