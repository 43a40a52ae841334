package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.retry.RetryRegistry;
import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.util.Map;
import okhttp3.Request;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

class Resilience4jSettingsTest {
    private static final String PREFIX = "rollcall.resilience4j.";

    @AutoClose
    private final MockRegistry registry = Fleet.registry();

    @AutoClose
    private final Fleet users = Fleet.start(registry, "users", "1.0.0");

    private final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.of(
            Map.of("strict", CircuitBreakerConfig.custom().slidingWindowSize(7).build()));
    private final RetryRegistry retries = RetryRegistry.ofDefaults();
    private final ApplicationContextRunner bareApp = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RollcallAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(registry.uri()));
    private final ApplicationContextRunner app = bareApp.withBean(CircuitBreakerRegistry.class, () -> breakers)
            .withBean(RetryRegistry.class, () -> retries)
            .withPropertyValues(PREFIX + "circuit-breaker-configs.users=strict");

    @Test
    void ignoresApplicationRegistriesByDefault() {
        app.run(context -> {
            callUsers(context);

            assertThat(breakers.getAllCircuitBreakers()).isEmpty();
            assertThat(retries.getAllRetries()).isEmpty();
        });
    }

    @Test
    void usesApplicationRegistriesIfEnabled() {
        app.withPropertyValues(PREFIX + "use-application-registries=true", PREFIX + "registry-retry.max-attempts=4")
                .run(context -> {
                    callUsers(context);

                    assertThat(breakers.circuitBreaker("users:u-1")
                                    .getCircuitBreakerConfig()
                                    .getSlidingWindowSize())
                            .isEqualTo(7);
                    assertThat(retries.retry("rollcall-registry")
                                    .getRetryConfig()
                                    .getMaxAttempts())
                            .isEqualTo(4);
                });
    }

    @Test
    void findsTheConfigurationInAnySpellingIfTheRegistryIgnoresCase() {
        bareApp.withBean(CircuitBreakerRegistry.class, () -> breakers)
                .withPropertyValues(
                        "rollcall.registry=eureka://127.0.0.1:" + registry.port(),
                        PREFIX + "use-application-registries=true",
                        PREFIX + "circuit-breaker-configs.USERS=strict")
                .run(context -> {
                    callUsers(context);

                    assertThat(breakers.getAllCircuitBreakers()).hasSize(1);
                });
    }

    @Test
    void rejectsAnUnknownConfiguration() {
        app.withPropertyValues(PREFIX + "circuit-breaker-configs.orders=lax")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasRootCauseMessage(PREFIX + "circuit-breaker-configs.orders: \"lax\" (expected: a name in"
                                + " resilience4j.circuitbreaker.configs)"));
    }

    @ParameterizedTest
    @CsvSource({
        "use-application-registries, true",
        "circuit-breaker-configs.users, strict",
        "registry-retry.max-attempts, 0",
        "registry-retry.wait-duration, 0s"
    })
    void reportsInapplicableProperty(String key, String value) {
        bareApp.withPropertyValues(PREFIX + key + "=" + value)
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageStartingWith(PREFIX + key + ": "));
    }

    private void callUsers(ApplicationContext context) throws IOException {
        Request request =
                new Request.Builder().url("http://" + users.service() + "/").build();
        context.getBean(Rollcall.class).httpClient().newCall(request).execute().close();
    }
}
