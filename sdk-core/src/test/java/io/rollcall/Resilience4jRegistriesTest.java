package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.rollcall.http.ServiceCallException;
import io.rollcall.mock.MockRegistry;
import io.rollcall.registration.Registration;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import okhttp3.Request;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class Resilience4jRegistriesTest {
    private static final CircuitBreakerConfig WINDOW_OF_SEVEN =
            CircuitBreakerConfig.custom().slidingWindowSize(7).build();

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @AutoClose
    private final HttpInstance users = HttpInstance.start("users", "u-1");

    private final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.ofDefaults();
    private final RollcallBuilder builder = LongTimeouts.builder(registry.uri())
            .drainDelay(Duration.ZERO)
            .outgoingCallsTimeout(Duration.ZERO)
            .publishCircuitBreakersTo(breakers);

    @Test
    void keepsABreakerInTheRegistryUntilItsInstanceIsRemoved() throws IOException {
        try (Rollcall rollcall = builder.circuitBreaker(WINDOW_OF_SEVEN).build()) {
            Registration registration = registerAndCall(rollcall, users);

            assertThat(breakers.getAllCircuitBreakers()).singleElement().satisfies(breaker -> {
                assertThat(breaker.getName()).isEqualTo("users:u-1");
                assertThat(breaker.getMetrics().getNumberOfSuccessfulCalls()).isEqualTo(1);
            });

            registration.close();

            await().until(() -> breakers.getAllCircuitBreakers().isEmpty());
        }
    }

    @Test
    void givesBreakersOnlyToTheConfiguredServiceAndRemovesThemOnClose() throws IOException {
        try (HttpInstance orders = HttpInstance.start("orders", "o-1");
                Rollcall owner = LongTimeouts.connect(registry.uri());
                Rollcall caller =
                        builder.circuitBreaker("users", WINDOW_OF_SEVEN).build()) {
            owner.register(users.instance().build());
            call(caller, "users");
            registerAndCall(caller, orders);

            assertThat(breakers.getAllCircuitBreakers()).singleElement().satisfies(breaker -> {
                assertThat(breaker.getName()).isEqualTo("users:u-1");
                assertThat(breaker.getCircuitBreakerConfig().getSlidingWindowSize())
                        .isEqualTo(7);
            });
        }
        assertThat(breakers.getAllCircuitBreakers()).isEmpty();
    }

    @Test
    void enablesNoBreakersWithARegistryAlone() throws IOException {
        try (Rollcall rollcall = builder.build()) {
            registerAndCall(rollcall, users);

            assertThat(breakers.getAllCircuitBreakers()).isEmpty();
        }
    }

    @Test
    void obeysABreakerThatAnOperatorForcesOpenUntilTheInstanceRestarts() throws IOException {
        try (Rollcall rollcall = builder.circuitBreaker(WINDOW_OF_SEVEN).build();
                HttpInstance restarted = HttpInstance.start("users", "u-1");
                Rollcall successor = LongTimeouts.connect(registry.uri())) {
            registerAndCall(rollcall, users);

            breakers.circuitBreaker("users:u-1").transitionToForcedOpenState();

            assertThatThrownBy(() -> call(rollcall, "users")).isInstanceOf(ServiceCallException.class);

            successor.register(
                    restarted.instance().generation(Long.MAX_VALUE / 2048).build());
            await().ignoreExceptions().untilAsserted(() -> call(rollcall, "users"));
            assertThat(breakers.circuitBreaker("users:u-1").getState()).isEqualTo(CircuitBreaker.State.CLOSED);
        }
    }

    @Test
    void reportsReadsWithoutInheritingTheDefaultRetryConfiguration() {
        RetryRegistry retries =
                RetryRegistry.of(RetryConfig.custom().maxAttempts(9).build());
        retries.retry("rollcall-registry");
        try (Rollcall rollcall = builder.publishRetriesTo(retries).build()) {
            rollcall.services();

            Retry retry = retries.retry("rollcall-registry");
            assertThat(retry.getRetryConfig().getMaxAttempts()).isEqualTo(2);
            assertThat(retry.getMetrics().getNumberOfSuccessfulCallsWithoutRetryAttempt())
                    .isEqualTo(1);
        }
        assertThat(retries.getAllRetries()).isEmpty();
    }

    @Test
    void retriesReadsAsConfiguredAndPublishesEvents() {
        RetryRegistry retries = RetryRegistry.ofDefaults();
        RetryConfig config = RetryConfig.custom()
                .maxAttempts(3)
                .waitDuration(Duration.ofMillis(1))
                .build();
        List<Duration> delays = new ArrayList<>();
        try (Rollcall rollcall = Rollcall.builder()
                .registry("http://127.0.0.1:1")
                .publishRetriesTo(retries)
                .registryRetry(config)
                .build()) {
            Retry retry = retries.retry("rollcall-registry");
            retry.getEventPublisher().onRetry(event -> delays.add(event.getWaitInterval()));

            assertThatThrownBy(rollcall::services).isInstanceOf(RegistryException.class);

            assertThat(delays).containsExactly(Duration.ofMillis(1), Duration.ofMillis(1));
            assertThat(retry.getMetrics().getNumberOfFailedCallsWithRetryAttempt())
                    .isEqualTo(1);
        }
    }

    private static Registration registerAndCall(Rollcall rollcall, HttpInstance server) throws IOException {
        Registration registration = rollcall.register(server.instance().build());
        call(rollcall, registration.instance().service());
        return registration;
    }

    private static void call(Rollcall rollcall, String service) throws IOException {
        rollcall.service(service).awaitInstances(1, AWAIT_TIMEOUT);
        rollcall.httpClient()
                .newCall(new Request.Builder().url("http://" + service + "/").build())
                .execute()
                .close();
    }
}
