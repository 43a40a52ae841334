package io.rollcall.spring.autoconfigure;

import static io.rollcall.model.InstanceStatus.DOWN;
import static io.rollcall.model.InstanceStatus.DRAINING;
import static io.rollcall.model.InstanceStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.InstanceStatus;
import io.rollcall.registration.Registration;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.internal.registration.DefaultRollcallRegistration;
import io.rollcall.testing.LongTimeouts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.context.restart.PauseHandler;
import org.springframework.context.ApplicationContext;

class RegistrationPauseHandlerTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RollcallAutoConfiguration.class, RollcallRegistrationAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(
                    registry.uri(),
                    "spring.application.name=orders",
                    "rollcall.instance.port=8080",
                    "rollcall.drain-delay=0s"));

    @ParameterizedTest
    @CsvSource({"4.3.3, UP", "5.0.3, UP", "5.0.4, DRAINING", "5.0.10, DRAINING", "5.1.0, DRAINING", ", DRAINING"})
    void pausesOnlyIfSpringCloudCanResume(String version, InstanceStatus expected) {
        app.run(context -> {
            assertThat(context).hasSingleBean(PauseHandler.class);

            handler(context, version).pause();

            assertThat(status(context)).isEqualTo(expected);
        });
    }

    @ParameterizedTest
    @CsvSource({"UP", "DOWN", "DRAINING"})
    void restoresPreviousStatusAfterRepeatedPause(InstanceStatus previousStatus) {
        app.run(context -> {
            PauseHandler handler = handler(context, "5.1.0");
            registration(context).setStatus(previousStatus);

            handler.pause();
            handler.pause();
            assertThat(status(context)).isEqualTo(DRAINING);

            handler.resume();
            assertThat(status(context)).isEqualTo(previousStatus);
        });
    }

    @Test
    void keepsStatusThatWasSetDuringThePause() {
        app.run(context -> {
            PauseHandler handler = handler(context, "5.1.0");
            handler.pause();
            registration(context).setStatus(DOWN);

            handler.resume();

            assertThat(status(context)).isEqualTo(DOWN);
        });
    }

    @Test
    void appliesReadinessChangesOnResume() {
        app.run(context -> {
            PauseHandler handler = handler(context, "5.1.0");
            handler.pause();
            AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.REFUSING_TRAFFIC);
            handler.resume();
            assertThat(status(context)).isEqualTo(DRAINING);

            handler.pause();
            AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(status(context)).isEqualTo(DRAINING);

            handler.resume();
            assertThat(status(context)).isEqualTo(UP);
        });
    }

    @Test
    void keepsEarlierDrainThroughPauseAndRefusal() {
        app.run(context -> {
            PauseHandler handler = handler(context, "5.1.0");
            registration(context).drain();

            handler.pause();
            AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.REFUSING_TRAFFIC);
            handler.resume();
            AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);

            assertThat(status(context)).isEqualTo(DRAINING);
        });
    }

    @Test
    void keepsDrainDuringThePauseThroughRefusal() {
        app.run(context -> {
            PauseHandler handler = handler(context, "5.1.0");
            handler.pause();
            registration(context).drain();

            AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.REFUSING_TRAFFIC);
            handler.resume();
            AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);

            assertThat(status(context)).isEqualTo(DRAINING);
        });
    }

    private static PauseHandler handler(ApplicationContext context, String version) {
        return new RegistrationPauseHandler(context.getBeanProvider(DefaultRollcallRegistration.class), version);
    }

    private static Registration registration(ApplicationContext context) {
        return context.getBean(RollcallRegistration.class).current().orElseThrow();
    }

    private static InstanceStatus status(ApplicationContext context) {
        return registration(context).instance().status();
    }
}
