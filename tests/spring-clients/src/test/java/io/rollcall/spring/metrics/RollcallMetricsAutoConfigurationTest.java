package io.rollcall.spring.metrics;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.Rollcall;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.upstream.Upstream;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import java.io.IOException;
import java.util.List;
import okhttp3.Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    void exportsOnlyTheTimerOfCallsFromTheObservations() throws IOException {
        assertThat(findObservationMeters()).containsExactly("rollcall.client.calls");
    }

    @ParameterizedTest
    @CsvSource({
        "enable.rollcall=true, calls calls.retry requests",
        "enable.rollcall.client.calls=true, calls calls.retry",
        "enable[rollcall.client.requests]=true, calls requests",
        "enable.rollcall.client.requests=false, calls",
        "distribution.slo.rollcall.client.requests=1s, calls requests",
        "distribution.percentiles-histogram.rollcall.client.calls=true, calls"
    })
    void exportsTheMetersThatBootsPropertiesName(String property, String meters) throws IOException {
        assertThat(findObservationMeters("management.metrics." + property))
                .filteredOn(name -> !name.endsWith(".active")) // Not all Boot versions have these timers.
                .map(name -> name.replace("rollcall.client.", ""))
                .containsExactlyInAnyOrder(meters.split(" "));
    }

    /** In YAML, a key has an empty value if all of its children are commented out. */
    @Test
    void acceptsEmptyParentKey() throws IOException {
        assertThat(findObservationMeters("management.metrics=")).containsExactly("rollcall.client.calls");
    }

    /**
     * Makes a call with a retry, and returns the names of the meters that Spring Boot derives from its observations.
     */
    private List<String> findObservationMeters(String... properties) throws IOException {
        try (Upstream users = registry.upstream("users")
                        .instances(2)
                        .respond(503, "busy")
                        .start();
                ConfigurableApplicationContext app =
                        TestApplication.startWithoutWeb("worker", registry.uri(), properties)) {
            Request request = new Request.Builder().url("http://users/").build();
            app.getBean(Rollcall.class).httpClient().newCall(request).execute().close();

            return app.getBean(MeterRegistry.class).getMeters().stream()
                    .map(meter -> meter.getId().getName())
                    .filter(name -> name.matches("rollcall\\.client\\.(calls|requests).*"))
                    .filter(name -> !name.endsWith(".histogram")) // SimpleMeterRegistry has a gauge for each bucket.
                    .distinct()
                    .toList();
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
