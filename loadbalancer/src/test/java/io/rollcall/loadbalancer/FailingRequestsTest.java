package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.internal.health.FailingRequests;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests requests that fail on every instance, mixed with requests that succeed on some instances. */
class FailingRequestsTest {
    private static final int ATTEMPTS = 3;
    private static final RequestContext REPORT = request("GET /report", 0);

    private final VirtualTime time = new VirtualTime();
    private LoadBalancer balancer = balancer(3);
    private int attempts;
    private int successes;

    /**
     * {@code #} stands for an id and {@code @} for a name that changes with each request.
     *
     * <p>Fault: One path fails on every instance, and its retries exhaust the retry budget of all other calls. In a
     * chain of services, retries multiply until a busy service gets 10 requests for each user request.
     */
    @ParameterizedTest
    @CsvSource({
        "GET /users, GET /report",
        "GET /users/#, GET /reports/#",
        "GET /#/users, GET /#/report",
        "GET /@/users, GET /@/report",
        "GET /users/#/orders, GET /users/#",
        "GET /users/# | GET /orders/#/items, GET /users/#/items",
        "GET /tenants/1/users/# | GET /orders/7, GET /tenants/7/users/#",
        "GET /users | POST /orders, POST /users idempotency-key=#",
        "GET /users ?as=json ?page=#, GET /users ?as=pdf ?page=#",
        "GET /users/@ x-tenant=1, GET /users/@ x-tenant=7",
        "GET /users/# x-tenant=7 | GET /report/# x-tenant=1, GET /report/# x-tenant=7"
    })
    void suppressesRetriesOfRequestThatFailsEverywhere(String healthyRequests, String brokenRequest) {
        String[] descriptions = healthyRequests.split(" \\| ");
        int brokenAttempts = 0;
        for (int i = 0; i < 1_000; i++) {
            boolean failsFirstAttempt = i % 3 == 0;
            call(
                    request(descriptions[i % descriptions.length], i),
                    (instance, attempt) -> !(failsFirstAttempt && attempt == 1));
            int previousAttempts = attempts;
            call(request(brokenRequest, i), (instance, attempt) -> false);
            brokenAttempts += attempts - previousAttempts;
        }

        assertThat(successes).isEqualTo(1_000);
        assertThat(brokenAttempts).isBetween(1_020, 1_200);
    }

    @ParameterizedTest
    @EnumSource(names = {"GATEWAY_ERROR", "TIMEOUT", "CONNECTION_ERROR"})
    void doesNotSuppressRetriesAfterSingleBurstOfFailures(Outcome failure) {
        failRepeatedly(REPORT, failure);
        assertThat(isFailingEverywhere(REPORT)).isFalse();

        time.advance(Duration.ofSeconds(1));
        failRepeatedly(REPORT, failure);
        assertThat(isFailingEverywhere(REPORT)).isTrue();
    }

    @Test
    void suppressesRetriesAfterSingleBurstOfRejections() {
        failRepeatedly(REPORT, Outcome.OVERLOADED);

        assertThat(isFailingEverywhere(REPORT)).isTrue();
    }

    @Test
    @SuppressWarnings("NullAway") // Spring's headers can have null values.
    void toleratesHeaderWithoutValue() {
        RequestContext request = RequestContext.of("x-user", null);

        failRepeatedly(request, Outcome.OVERLOADED);

        assertThat(isFailingEverywhere(request)).isTrue();
    }

    @Test
    void resumesRetriesAfterFirstSuccess() {
        failRepeatedly(REPORT, Outcome.OVERLOADED);

        balancer.select(REPORT).succeeded();

        assertThat(isFailingEverywhere(REPORT)).isFalse();
    }

    @Test
    void allowsOccasionalRetryWhileSuppressed() {
        failRepeatedly(REPORT, Outcome.OVERLOADED);

        time.advance(Duration.ofSeconds(5));
        balancer.tick();
        assertThat(isFailingEverywhere(REPORT)).isFalse();

        failOnTwoInstances(REPORT, Outcome.OVERLOADED);
        assertThat(isFailingEverywhere(REPORT)).isTrue();
    }

    @Test
    void retriesFindOnlyWorkingInstanceOfFive() {
        balancer = balancer(5);
        for (int i = 0; i < 300; i++) {
            call(request("GET /users/#", i), (instance, attempt) -> false);
        }
        attempts = 0;

        for (int i = 0; i < 1_000; i++) {
            call(request("GET /users/#", i), (instance, attempt) -> instance.equals("i0"));
        }

        assertThat(successes).isGreaterThan(550); // The call tried three different instances out of five.
    }

    @ParameterizedTest
    @CsvSource({"4, OVERLOADED", "4, GATEWAY_ERROR", "200, OVERLOADED", "200, GATEWAY_ERROR"})
    void keepsRetriesWhileSlowInstancesHaveNotResponded(int instances, Outcome failure) {
        balancer = balancer(instances);
        for (int i = 0; i < 200; i++) {
            Selection call = balancer.select(request("POST /reports x-request-id=#", i));
            while (Integer.parseInt(call.instance().id().substring(1)) % 2 == 0) {
                call.complete(failure);
                assertThat(call.isFailingEverywhere()).as("call %d", i).isFalse();
                call = call.next().orElseThrow();
            }
            time.advance(Duration.ofMillis(20));
        }
    }

    @ParameterizedTest
    @CsvSource({"4, random", "200, random", "200, maglev"})
    void suppressesRetriesThatOverlapAndFailSlowly(int instances, String strategy) {
        balancer = balancer(instances);
        balancer.setPolicy(balancer.policy().toBuilder().strategy(strategy).build());
        RequestContext request =
                RequestContext.of(RequestContext.PATH, "/report").key("customer");
        Queue<Selection> pendingRetries = new ArrayDeque<>();
        for (int i = 0; i < 100 && !isFailingEverywhere(request); i++) {
            pendingRetries.add(startRetry(request));
            if (pendingRetries.size() > 30) {
                pendingRetries.remove().complete(Outcome.TIMEOUT);
            }
            time.advance(Duration.ofMillis(50));
        }

        assertThat(isFailingEverywhere(request)).isTrue();
    }

    @Test
    void waitsForPendingRetryOfSimilarRequest() {
        Selection pendingRetry = startRetry(REPORT);
        failRepeatedly(REPORT, Outcome.OVERLOADED);
        assertThat(isFailingEverywhere(REPORT)).isFalse();

        pendingRetry.complete(Outcome.CANCELLED);

        assertThat(isFailingEverywhere(REPORT)).isTrue();
    }

    @Test
    void ignoresPendingRetryOfOtherRequest() {
        startRetry(request("GET /events", 0));

        failRepeatedly(REPORT, Outcome.OVERLOADED);

        assertThat(isFailingEverywhere(REPORT)).isTrue();
    }

    @Test
    void stopsWaitingForRetryWhoseOutcomeIsNeverReported() {
        startRetry(REPORT);
        time.advance(Duration.ofMinutes(5));

        failRepeatedly(REPORT, Outcome.OVERLOADED);

        assertThat(isFailingEverywhere(REPORT)).isTrue();
    }

    @Test
    void boundsMemoryForSimilarRequests() {
        FailingRequests failingRequests = new FailingRequests();

        for (int i = 0; i < 10_000; i++) {
            failingRequests.recordFailedRetry(
                    request("GET /#/# ?id=# x-request-id=#", i), Outcome.OVERLOADED, time.nanoTime());
        }

        assertThat(failingRequests.streaks.size()).isLessThanOrEqualTo(1_024);
        assertThat(failingRequests.isFailingEverywhere(request("GET /#/#", -1), time.nanoTime()))
                .isTrue();
        time.advance(Duration.ofMinutes(2));
        failingRequests.tick(time.nanoTime());
        assertThat(failingRequests.streaks).isEmpty();
    }

    @Test
    void doesNotInspectRequestsWhileNoneFails() {
        RequestContext unreadableRequest = name -> {
            throw new AssertionError("read " + name);
        };

        balancer.select(unreadableRequest).succeeded();
        balancer.select(unreadableRequest).failed();
    }

    /** Sends a request as the SDK does, 50 ms after the previous request. */
    private void call(RequestContext request, BiPredicate<String, Integer> serves) {
        Optional<Selection> selection = Optional.of(balancer.select(request));
        for (int attempt = 1; selection.isPresent(); attempt++) {
            Selection call = selection.get();
            boolean succeeds = serves.test(call.instance().id(), attempt);
            attempts++;
            successes += succeeds ? 1 : 0;
            call.complete(succeeds ? Outcome.SUCCESS : Outcome.GATEWAY_ERROR);
            boolean shouldRetry = !succeeds && attempt < ATTEMPTS && !call.isFailingEverywhere();
            selection = shouldRetry ? call.next() : Optional.empty();
        }
        time.advance(Duration.ofMillis(50));
        balancer.tick();
    }

    private void failRepeatedly(RequestContext request, Outcome outcome) {
        for (int i = 0; i < 20; i++) {
            failOnTwoInstances(request, outcome);
        }
    }

    private Selection startRetry(RequestContext request) {
        Selection first = balancer.select(request);
        first.complete(Outcome.GATEWAY_ERROR);
        return first.next().orElseThrow();
    }

    private void failOnTwoInstances(RequestContext request, Outcome outcome) {
        Selection first = balancer.select(request);
        first.complete(outcome);
        first.next().orElseThrow().complete(outcome);
    }

    private boolean isFailingEverywhere(RequestContext request) {
        try (Selection selection = balancer.select(request)) {
            selection.complete(Outcome.CANCELLED);
            return selection.isFailingEverywhere();
        }
    }

    private LoadBalancer balancer(int instances) {
        LoadBalancer newBalancer = LoadBalancer.builder(Fleet.SERVICE)
                .policy(ServicePolicy.builder()
                        .strategy("random")
                        .outlierDetection(OutlierDetection.disabled())
                        .build())
                .randomness(Randomness.seeded(1))
                .clock(time)
                .build();
        newBalancer.update(Fleet.of(instances));
        return newBalancer;
    }

    /** Parses a request description such as {@code GET /users/# x-tenant=7}. */
    private static RequestContext request(String description, int id) {
        String number = Integer.toString(id);
        String name =
                number.chars().mapToObj(c -> Character.toString(c + 'a' - '0')).collect(Collectors.joining());
        String[] parts = description.replace("#", number).replace("@", name).split(" ");
        return new RequestContext() {
            @Override
            public @Nullable String attribute(String name) {
                return name.equals(METHOD) ? parts[0] : name.equals(PATH) ? parts[1] : null;
            }

            @Override
            public void forEach(BiConsumer<String, String> properties) {
                for (int i = 2; i < parts.length; i++) {
                    properties.accept(parts[i].split("=")[0], parts[i].split("=")[1]);
                }
            }
        };
    }
}
