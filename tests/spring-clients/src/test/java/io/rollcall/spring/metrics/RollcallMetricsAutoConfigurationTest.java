package io.rollcall.spring.metrics;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

@ExtendWith(OutputCaptureExtension.class)
@Isolated("reads what the process prints")
class RollcallMetricsAutoConfigurationTest {

    private final MockRegistry registry = MockRegistry.start();
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallMetricsAutoConfiguration.Meters.class,
                    RollcallMetricsAutoConfiguration.Observations.class,
                    RollcallAutoConfiguration.class,
                    RollcallRegistrationAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=worker",
                    "rollcall.registry=" + registry.uri(),
                    "rollcall.instance.host=127.0.0.1",
                    "rollcall.instance.port=7000",
                    "rollcall.drain-delay=0s");
    private final ApplicationContextRunner appWithMeters = app.withBean(SimpleMeterRegistry.class);

    @AfterEach
    void stopRegistry() {
        registry.close();
    }

    @Test
    void metersTheRegistrationOfAnApplicationWithActuator() {
        try (ConfigurableApplicationContext app =
                TestApplication.startWithoutWeb("worker", registry.uri(), "rollcall.instance.port=7000")) {
            app.getBean(RollcallRegistration.class).current().orElseThrow().awaitUp(AWAIT_TIMEOUT);

            assertThat(app.getBean(MeterRegistry.class)
                            .get("rollcall.registration.registered")
                            .tag("service", "worker")
                            .gauge()
                            .value())
                    .isEqualTo(1);
        }
    }

    @Test
    void removesAllMeters() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();

        app.withBean("meters", MeterRegistry.class, () -> meters).run(context -> {
            context.getBean(RollcallRegistration.class).current().orElseThrow().awaitUp(AWAIT_TIMEOUT);
            assertThat(meters.getMeters()).isNotEmpty();
        });

        assertThat(meters.getMeters()).isEmpty();
    }

    @Test
    void noMeterIsRegisteredTwice(CapturedOutput output) {
        appWithMeters.withPropertyValues("rollcall.discovery.prefetch=a,b").run(context -> {
            context.getBean(RollcallRegistration.class).current().orElseThrow().awaitUp(AWAIT_TIMEOUT);

            assertThat(context.getBean(MeterRegistry.class)
                            .get("rollcall.discovery.watch.connected")
                            .gauges())
                    .hasSize(1);
        });
        assertThat(output).doesNotContain("already been registered", "already registered");
    }

    @Test
    void createsNoneWithoutAMeterRegistry() {
        app.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(RollcallMetrics.class));
    }

    @Test
    void canBeDisabled() {
        appWithMeters
                .withPropertyValues("rollcall.metrics.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(RollcallMetrics.class));
        appWithMeters
                .withPropertyValues("rollcall.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(RollcallMetrics.class));
    }

    @Test
    void micrometerIsOptional() {
        app.withClassLoader(new FilteredClassLoader("io.micrometer"))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("rollcallMetrics"));
    }
}
