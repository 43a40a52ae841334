package io.rollcall.metrics;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.Rollcall;
import io.rollcall.event.HeartbeatOverdueEvent;
import io.rollcall.event.RegistrationHealthChangedEvent;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.LongTimeouts;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RegistrationMetricsTest {

    private final MockRegistry registry = MockRegistry.start();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final RollcallMetrics metrics = RollcallMetrics.of(meters);
    private final Rollcall rollcall = LongTimeouts.builder(registry.uri())
            .drainDelay(Duration.ZERO)
            .listener(metrics)
            .build();

    @AfterEach
    void tearDown() {
        rollcall.close();
        registry.close();
    }

    @Test
    void removesGaugesWhenRegistrationCloses() {
        Registration registration = register();
        registration.awaitUp(AWAIT_TIMEOUT);
        assertThat(gauge("rollcall.registration.registered")).isEqualTo(1);
        assertThat(gauge("rollcall.registration.healthy")).isEqualTo(1);

        registration.close();

        await().untilAsserted(() -> assertThat(
                        meters.find("rollcall.registration.registered").gauges())
                .isEmpty());
        assertThat(transitionsTo("registered")).isEqualTo(1);
        assertThat(transitionsTo("closed")).isEqualTo(1);
    }

    @Test
    void createsMetersBeforeRegistrationSucceeds() {
        registry.stop();

        register();

        assertThat(gauge("rollcall.registration.registered")).isZero();
        registry.restart();
    }

    @Test
    void keepsMetersOfNewRegistrationWithSameId() {
        Registration previous = register();
        previous.awaitUp(AWAIT_TIMEOUT);
        previous.close();
        register().awaitUp(AWAIT_TIMEOUT);

        metrics.onRegistrationHealthChanged(new RegistrationHealthChangedEvent(previous, false, "late"));
        metrics.onRegistrationStateChanged(
                new RegistrationStateChangedEvent(previous, Registration.State.DRAINING, Registration.State.CLOSED));

        assertThat(gauge("rollcall.registration.registered")).isEqualTo(1);
        assertThat(gauge("rollcall.registration.healthy")).isEqualTo(1);
    }

    @Test
    void overdueHeartbeatsAreCounted() {
        metrics.onHeartbeatOverdue(new HeartbeatOverdueEvent(register(), Duration.ofSeconds(11)));

        assertThat(meters.get("rollcall.registration.overdue")
                        .tag("service", "order-service")
                        .counter()
                        .count())
                .isEqualTo(1);
    }

    private Registration register() {
        return rollcall.register(ServiceInstance.named("order-service")
                .id("o-1")
                .host("127.0.0.1")
                .port(8080)
                .build());
    }

    private double gauge(String name) {
        return meters.get(name)
                .tags("service", "order-service", "instance.id", "o-1")
                .gauge()
                .value();
    }

    private double transitionsTo(String state) {
        return meters.get("rollcall.registration.transitions")
                .tags("service", "order-service", "state", state)
                .counter()
                .count();
    }
}
