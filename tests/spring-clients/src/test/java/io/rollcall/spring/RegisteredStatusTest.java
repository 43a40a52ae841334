package io.rollcall.spring;

import static io.rollcall.spring.SmallApplication.builder;
import static io.rollcall.spring.SmallApplication.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.model.InstanceStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests an application's status in the registry, over real sockets. */
class RegisteredStatusTest {

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @Test
    void isStartingUntilTheRunnersHaveReturned() {
        List<RegisteredStatus> statusesInRunner = new ArrayList<>();
        ApplicationRunner runner = arguments -> statusesInRunner.add(awaitRegisteredStatus());

        try (ConfigurableApplicationContext app = builder("order-service", registry.uri())
                .initializers(context -> context.getBeanFactory().registerSingleton("runner", runner))
                .run()) {
            assertThat(statusesInRunner).containsExactly(RegisteredStatus.STARTING);
            awaitStatus(RegisteredStatus.UP);
        }
    }

    @Test
    void isUpImmediatelyIfReadinessIsIgnored() {
        List<RegisteredStatus> statusesInRunner = new ArrayList<>();
        ApplicationRunner runner = arguments -> statusesInRunner.add(awaitRegisteredStatus());

        try (ConfigurableApplicationContext app = builder(
                        "order-service", registry.uri(), "rollcall.registration.follow-readiness=false")
                .initializers(context -> context.getBeanFactory().registerSingleton("runner", runner))
                .run()) {
            assertThat(statusesInRunner).containsExactly(RegisteredStatus.UP);
            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            assertThat(registration(app).instance().status()).isEqualTo(InstanceStatus.UP);
        }
    }

    @Test
    void drainsWhileTheApplicationRefusesTraffic() {
        try (ConfigurableApplicationContext app = start("order-service", registry.uri())) {
            awaitStatus(RegisteredStatus.UP);

            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            awaitStatus(RegisteredStatus.DRAINING);

            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);
            awaitStatus(RegisteredStatus.UP);
        }
    }

    @Test
    void keepsManuallySetStatus() {
        try (ConfigurableApplicationContext app = start("order-service", registry.uri())) {
            registration(app).setStatus(InstanceStatus.DOWN);

            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);

            assertThat(registration(app).instance().status()).isEqualTo(InstanceStatus.DOWN);
        }
    }

    @Test
    void keepsDrainFromBeforeOrDuringRefusal() {
        try (ConfigurableApplicationContext app = start("order-service", registry.uri())) {
            registration(app).update(instance -> instance.status(InstanceStatus.DRAINING));
            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(registration(app).instance().status()).isEqualTo(InstanceStatus.DRAINING);

            registration(app).setStatus(InstanceStatus.UP);
            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            registration(app).drain();
            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(registration(app).instance().status()).isEqualTo(InstanceStatus.DRAINING);

            registration(app).setStatus(InstanceStatus.UP);
            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(registration(app).instance().status()).isEqualTo(InstanceStatus.UP);
        }
    }

    @Test
    void keepsDrainByUpdateDuringRefusal() {
        try (ConfigurableApplicationContext app = start("order-service", registry.uri())) {
            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            registration(app).update(instance -> instance.status(InstanceStatus.DRAINING));

            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);

            assertThat(registration(app).instance().status()).isEqualTo(InstanceStatus.DRAINING);
        }
    }

    @Test
    void refusalEndsAfterUpdateOfOtherAttributes() {
        try (ConfigurableApplicationContext app = start("order-service", registry.uri())) {
            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            registration(app).update(instance -> instance.weight(10));

            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);

            assertThat(registration(app).instance().status()).isEqualTo(InstanceStatus.UP);
        }
    }

    @Test
    void refusalEndsAfterRegistrationHasRestarted() {
        try (ConfigurableApplicationContext app = start("order-service", registry.uri())) {
            AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
            app.getBean(RollcallRegistration.class).stop();
            app.getBean(RollcallRegistration.class).start();
            assertThat(registration(app).instance().status()).isEqualTo(InstanceStatus.DRAINING);

            AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);

            assertThat(registration(app).instance().status()).isEqualTo(InstanceStatus.UP);
        }
    }

    @Test
    void isUpWithLazyInitializationToo() {
        try (ConfigurableApplicationContext app =
                start("order-service", registry.uri(), "spring.main.lazy-initialization=true")) {
            awaitStatus(RegisteredStatus.UP);
        }
    }

    @Test
    void isDrainingForTheWholeDrainDelayBeforeItIsRemoved() throws InterruptedException {
        ConfigurableApplicationContext app = start("order-service", registry.uri(), "rollcall.drain-delay=700ms");
        awaitStatus(RegisteredStatus.UP);

        long startNanos = System.nanoTime();
        Thread closeThread = new Thread(app::close);
        closeThread.start();
        awaitStatus(RegisteredStatus.DRAINING);
        closeThread.join();

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(650));
        assertThat(registry.instances("order-service")).isEmpty();
    }

    @Test
    void isDownWhileANamedHealthIndicatorIsDown() {
        AtomicReference<Health> db = new AtomicReference<>(Health.up().build());
        HealthIndicator indicator = db::get;

        try (ConfigurableApplicationContext app = TestApplication.builder(
                        "order-service",
                        registry.uri(),
                        "rollcall.registration.health-indicators=db,diskSpace",
                        "rollcall.health-checks.interval=50ms")
                .initializers(context -> context.getBeanFactory().registerSingleton("dbHealthIndicator", indicator))
                .run()) {
            awaitStatus(RegisteredStatus.UP);

            db.set(Health.down().withDetail("password", "secret").build());
            awaitStatus(RegisteredStatus.DOWN);
            assertThat(registration(app).problem()).contains("db: status DOWN").doesNotContain("secret");

            db.set(Health.up().build());
            awaitStatus(RegisteredStatus.UP);
        }
    }

    @Test
    void allIndicatorsExcludeTheRegistry() {
        HealthIndicator downIndicator = () -> Health.down().build();

        try (ConfigurableApplicationContext app = TestApplication.builder(
                        "order-service", registry.uri(), "rollcall.registration.health-indicators=*")
                .initializers(
                        context -> context.getBeanFactory().registerSingleton("consulHealthIndicator", downIndicator))
                .run()) {
            awaitStatus(RegisteredStatus.UP);
            assertThat(registration(app).problem()).isNull();
        }
    }

    private void awaitStatus(RegisteredStatus status) {
        await().until(() -> registry.instances("order-service").stream()
                .map(RegisteredInstance::status)
                .toList()
                .equals(List.of(status)));
    }

    /** Waits until the only instance is registered, and returns its status. */
    private RegisteredStatus awaitRegisteredStatus() {
        return await().until(() -> registry.instances("order-service"), list -> list.size() == 1)
                .get(0)
                .status();
    }

    private static io.rollcall.registration.Registration registration(ConfigurableApplicationContext app) {
        return app.getBean(RollcallRegistration.class).current().orElseThrow();
    }
}
