package io.rollcall.internal.okhttp;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.call.shared.CircuitBreakers;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.Call;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the optional circuit breaker of each instance. */
class CircuitBreakerTest {
    private static final CircuitBreakerConfig BREAKER_CONFIG = CircuitBreakerConfig.custom()
            .slidingWindowSize(2)
            .minimumNumberOfCalls(2)
            .slowCallDurationThreshold(Duration.ofSeconds(1))
            .waitDurationInOpenState(Duration.ofSeconds(10))
            .permittedNumberOfCallsInHalfOpenState(1)
            .build();

    private final VirtualScheduler time = new VirtualScheduler();

    @AutoClose
    private final TestedService users = TestedService.on(
            CallRuntime.virtual(time),
            CallRuntime.config().withCircuitBreaker(new CircuitBreakers(BREAKER_CONFIG, Map.of(), null)),
            policy -> policy);

    private int status = 500;

    @Test
    void ejectsInstanceWhenBreakerOpens() throws IOException {
        HttpInstance failingInstance = users.start(500);
        users.start();

        get();
        get();

        assertThat(users.ejections).containsExactly("u-1 its circuit breaker opened");
        assertThat(get()).isEqualTo("u-2");
        assertThat(failingInstance.requests()).hasSize(2);
    }

    @Test
    void skipsInstanceWithOpenBreaker() throws IOException {
        HttpInstance failingInstance = users.start(500);
        users.start();
        get();
        get();

        users.balancer.setPolicy(users.balancer.policy()); // This also lets the balancer apply the ejection.
        time.advance(Duration.ofSeconds(9));
        users.balancer.tick();

        assertThat(get()).isEqualTo("u-2");
        assertThat(failingInstance.requests()).hasSize(2);
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void staysClosedIfRequestsAreRejected() throws IOException {
        HttpInstance onlyInstance = users.start(404);

        for (int i = 0; i < 4; i++) {
            get();
        }

        assertThat(onlyInstance.requests()).hasSize(4);
    }

    @Test
    void sendsNothingWhileAllBreakersAreOpen() throws IOException {
        HttpInstance onlyInstance = users.start(exchange -> HttpInstance.sendResponse(exchange, status, "answered"));
        get();
        get();

        assertThatThrownBy(this::get)
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("the circuit breakers of all eligible instances");
        assertThat(onlyInstance.requests()).hasSize(2);

        status = 200;
        time.advance(Duration.ofMillis(10_001));
        assertThat(get()).isEqualTo("answered");
        assertThat(get()).isEqualTo("answered");
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void resetsBreakerWhenInstanceRestarts() throws IOException {
        HttpInstance onlyInstance = users.start(exchange -> HttpInstance.sendResponse(exchange, status, "answered"));
        get();
        get();
        assertThatThrownBy(this::get).isInstanceOf(ServiceCallException.class);

        users.balancer.update(List.of(onlyInstance.instance().generation(2).build()));

        assertThat(get()).isEqualTo("answered");
    }

    @Test
    void releasesTrialPermitIfAttemptIsNotSent() throws IOException {
        HttpInstance failingInstance = users.start(exchange -> HttpInstance.sendResponse(exchange, status, "answered"));
        get();
        get();
        HttpInstance unavailableInstance = users.start(503);
        users.balancer.setPolicy(ServicePolicy.builder()
                .strategy(users.balancer.policy().strategy())
                .retry(retry -> retry.budget(0).minPerSecond(0))
                .build());
        users.balancer.update(List.of(
                unavailableInstance.instance().build(),
                failingInstance.instance().build()));
        time.advance(Duration.ofMillis(10_001));
        assertThat(get()).isEqualTo("status 503");

        users.balancer.update(List.of(failingInstance.instance().build()));
        status = 200;
        assertThat(get()).isEqualTo("answered");
    }

    @Test
    void releasesTrialPermitIfCallIsCancelled() throws IOException {
        AtomicBoolean hangs = new AtomicBoolean();
        HttpInstance onlyInstance = users.start(exchange -> {
            if (hangs.get()) {
                users.hang();
            }
            HttpInstance.sendResponse(exchange, status, "answered");
        });
        get();
        get();
        time.advance(Duration.ofMillis(10_001));
        hangs.set(true);
        Call trial = users.client().newCall(TestedService.request().build());
        CompletableFuture<Response> trialResponse =
                CompletableFuture.supplyAsync(() -> execute(trial), TestedService.NEW_THREAD);
        await().until(() -> onlyInstance.requests().size() == 3);
        trial.cancel();
        assertThat(trialResponse).failsWithin(AWAIT_TIMEOUT);

        hangs.set(false);
        status = 200;
        assertThat(get()).isEqualTo("answered");
    }

    @ParameterizedTest
    @CsvSource({"1000, false", "1001, true"})
    void countsCallCancelledAfterThresholdAsSlow(int millis, boolean opens) {
        HttpInstance hangingInstance = users.start(exchange -> users.hang());

        for (int i = 1; i <= 2; i++) {
            int requestCount = i;
            Call call = users.client().newCall(TestedService.request().build());
            CompletableFuture<Response> response =
                    CompletableFuture.supplyAsync(() -> execute(call), TestedService.NEW_THREAD);
            await().until(() -> hangingInstance.requests().size() == requestCount);
            time.advance(Duration.ofMillis(millis));
            call.cancel();
            assertThat(response).failsWithin(AWAIT_TIMEOUT);
        }

        await().until(() -> users.inFlight() == 0);
        Call next = users.client().newCall(TestedService.request().build());
        CompletableFuture<Response> third =
                CompletableFuture.supplyAsync(() -> execute(next), TestedService.NEW_THREAD);
        await().until(() -> third.isDone() || hangingInstance.requests().size() == 3);
        assertThat(hangingInstance.requests()).hasSize(opens ? 2 : 3);
        next.cancel();
    }

    @Test
    void ignoresRetryAfterWhenBreakerIsOpen() throws IOException {
        HttpInstance onlyInstance = users.start(502, "Retry-After", "0");

        CompletableFuture<String> response = users.getAsync();
        await().until(() -> {
            time.advance(Duration.ofMillis(1));
            return response.isDone();
        });

        assertThat(response).isCompletedWithValue("502 status 502");
        assertThat(onlyInstance.requests()).as("the second opened it").hasSize(2);
        assertThat(users.inFlight()).isZero();
    }

    private static Response execute(Call call) {
        try {
            return call.execute();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String get() throws IOException {
        return users.fetchBody(TestedService.request().build());
    }
}
