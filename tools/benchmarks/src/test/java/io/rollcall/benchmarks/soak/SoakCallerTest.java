package io.rollcall.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that the soak test detects violated guarantees. */
class SoakCallerTest {
    private static final ServiceInstance REMOVED = ServiceInstance.named("user-service")
            .id("u-1")
            .host("10.0.0.1")
            .port(8080)
            .build();

    private final ManualClock time = new ManualClock();
    private final Violations violations = new Violations(time, line -> {});
    private final MockRegistry registry =
            MockRegistry.builder().refreshCallers(false).start();
    private final SoakFleet fleet = new SoakFleet(registry, new Orders(violations), time);
    private final SoakCaller caller = new SoakCaller(
            "caller", false, registry.uri(), 1, fleet, Strategies.leastRequest(), violations, new SoakCounts(), time);

    /** Waits for the first lookup, which may time out on a busy machine. */
    @BeforeEach
    void awaitFirstLookup() {
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> caller.discoveredInstances("user-service").isEmpty());
    }

    @AfterEach
    void tearDown() {
        caller.close();
        registry.close();
    }

    @Test
    void reportsCallToInstanceKnownToBeRemoved() {
        caller.onServiceChanged(change(List.of(REMOVED), List.of()));
        time.advance(SoakConfig.PROPAGATION_TIMEOUT.plusMillis(2));

        caller.onCallAttempt(attempt(Duration.ofMillis(1)));

        assertThat(violations.messages()).singleElement().asString().contains("u-1", "251 ms after");
    }

    @Test
    void allowsCallStartedBeforeRemovalWasKnown() {
        caller.onServiceChanged(change(List.of(REMOVED), List.of()));
        time.advance(SoakConfig.PROPAGATION_TIMEOUT.plusMillis(2));

        caller.onCallAttempt(attempt(Duration.ofMillis(2)));

        assertThat(violations.count()).isZero();
    }

    @Test
    void allowsCallToReturnedInstance() {
        caller.onServiceChanged(change(List.of(REMOVED), List.of()));
        caller.onServiceChanged(change(List.of(), List.of(REMOVED)));
        time.advance(Duration.ofMinutes(1));

        caller.onCallAttempt(attempt(Duration.ZERO));

        assertThat(violations.count()).isZero();
    }

    @Test
    void allowsCallToReturnedInstanceBeforeEventArrives() {
        registry.register(RegistrationRequest.of("user-service", "10.0.0.1", 8080)
                .id("u-1")
                .build());
        await().atMost(Duration.ofSeconds(60))
                .until(() -> caller.discoveredInstances("user-service").size() == 1);

        // Simulate that the event for the instance's return has not arrived yet.
        caller.onServiceChanged(change(List.of(REMOVED), List.of()));
        time.advance(Duration.ofSeconds(5));
        caller.onCallAttempt(attempt(Duration.ZERO));

        assertThat(violations.count()).isZero();
    }

    @Test
    void reportsOrderProcessedTwice() {
        Orders orders = new Orders(violations);

        orders.process("caller 1");
        orders.process("caller 2");
        assertThat(violations.count()).isZero();
        orders.process("caller 1");

        assertThat(violations.messages()).singleElement().asString().endsWith("the order caller 1 was processed twice");
    }

    private ServiceChangedEvent change(List<ServiceInstance> before, List<ServiceInstance> after) {
        return ServiceChangedEvent.between(snapshot(before), snapshot(after));
    }

    private ServiceSnapshot snapshot(List<ServiceInstance> instances) {
        return ServiceSnapshot.of("user-service", 1, instances, ServiceSnapshot.Source.PUSH, time);
    }

    private static CallAttemptEvent attempt(Duration duration) {
        return new CallAttemptEvent(REMOVED, CallAttemptEvent.Kind.FIRST, Outcome.SUCCESS, duration);
    }
}
