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
import org.junit.jupiter.api.Tag;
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
    private int served;

    /** {@code #} stands for an id and {@code @} for a name that changes with each request. */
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
    @Tag("F89")
    void suppressesRetriesOfRequestThatFailsEverywhere(String healthy, String broken) {
        String[] others = healthy.split(" \\| ");
        int sentForBroken = 0;
        for (int i = 0; i < 1_000; i++) {
            boolean first = i % 3 == 0;
            call(request(others[i % others.length], i), (instance, attempt) -> !(first && attempt == 1));
            int before = attempts;
            call(request(broken, i), (instance, attempt) -> false);
            sentForBroken += attempts - before;
        }

        assertThat(served).isEqualTo(1_000);
        assertThat(sentForBroken).isBetween(1_020, 1_200);
    }

    @ParameterizedTest
    @EnumSource(names = {"GATEWAY_ERROR", "TIMEOUT", "CONNECTION_ERROR"})
    void doesNotSuppressRetriesAfterSingleBurstOfFailures(Outcome failure) {
        failOften(REPORT, failure);
        assertThat(isInVain(REPORT)).isFalse();

        time.advance(Duration.ofSeconds(1));
        failOften(REPORT, failure);
        assertThat(isInVain(REPORT)).isTrue();
    }

    @Test
    void suppressesRetriesAfterSingleBurstOfRejections() {
        failOften(REPORT, Outcome.OVERLOADED);

        assertThat(isInVain(REPORT)).isTrue();
    }

    @Test
    @SuppressWarnings("NullAway") // Spring's headers can have null values.
    void toleratesHeaderWithoutValue() {
        RequestContext request = RequestContext.of("x-user", null);

        failOften(request, Outcome.OVERLOADED);

        assertThat(isInVain(request)).isTrue();
    }

    @Test
    void resumesRetriesAfterFirstSuccess() {
        failOften(REPORT, Outcome.OVERLOADED);

        balancer.select(REPORT).succeeded();

        assertThat(isInVain(REPORT)).isFalse();
    }

    @Test
    void allowsOccasionalRetryWhileSuppressed() {
        failOften(REPORT, Outcome.OVERLOADED);

        time.advance(Duration.ofSeconds(5));
        balancer.tick();
        assertThat(isInVain(REPORT)).isFalse();

        fail(REPORT, Outcome.OVERLOADED);
        assertThat(isInVain(REPORT)).isTrue();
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

        assertThat(served).isGreaterThan(550); // The call tried three different instances out of five.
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
        RequestContext keyed = RequestContext.of(RequestContext.PATH, "/report").key("customer");
        Queue<Selection> pending = new ArrayDeque<>();
        for (int i = 0; i < 100 && !isInVain(keyed); i++) {
            pending.add(retry(keyed));
            if (pending.size() > 30) {
                pending.remove().complete(Outcome.TIMEOUT);
            }
            time.advance(Duration.ofMillis(50));
        }

        assertThat(isInVain(keyed)).isTrue();
    }

    @Test
    void waitsForPendingRetryOfSimilarRequest() {
        Selection pending = retry(REPORT);
        failOften(REPORT, Outcome.OVERLOADED);
        assertThat(isInVain(REPORT)).isFalse();

        pending.complete(Outcome.CANCELLED);

        assertThat(isInVain(REPORT)).isTrue();
    }

    @Test
    void ignoresPendingRetryOfOtherRequest() {
        retry(request("GET /events", 0));

        failOften(REPORT, Outcome.OVERLOADED);

        assertThat(isInVain(REPORT)).isTrue();
    }

    @Test
    void stopsWaitingForRetryWhoseOutcomeIsNeverReported() {
        retry(REPORT);
        time.advance(Duration.ofMinutes(5));

        failOften(REPORT, Outcome.OVERLOADED);

        assertThat(isInVain(REPORT)).isTrue();
    }

    @Test
    void boundsMemoryForSimilarRequests() {
        FailingRequests failing = new FailingRequests();

        for (int i = 0; i < 10_000; i++) {
            failing.recordFailedRetry(request("GET /#/# ?id=# x-request-id=#", i), Outcome.OVERLOADED, time.nanoTime());
        }

        assertThat(failing.streaks.size()).isLessThanOrEqualTo(1_024);
        assertThat(failing.contain(request("GET /#/#", -1), time.nanoTime())).isTrue();
        time.advance(Duration.ofMinutes(2));
        failing.tick(time.nanoTime());
        assertThat(failing.streaks).isEmpty();
    }

    @Test
    void doesNotInspectRequestsWhileNoneFails() {
        RequestContext unread = name -> {
            throw new AssertionError("read " + name);
        };

        balancer.select(unread).succeeded();
        balancer.select(unread).failed();
    }

    /** Sends a request as the SDK does, 50 ms after the previous request. */
    private void call(RequestContext request, BiPredicate<String, Integer> serves) {
        Optional<Selection> selection = Optional.of(balancer.select(request));
        for (int attempt = 1; selection.isPresent(); attempt++) {
            Selection call = selection.get();
            boolean works = serves.test(call.instance().id(), attempt);
            attempts++;
            served += works ? 1 : 0;
            call.complete(works ? Outcome.SUCCESS : Outcome.GATEWAY_ERROR);
            boolean again = !works && attempt < ATTEMPTS && !call.isFailingEverywhere();
            selection = again ? call.next() : Optional.empty();
        }
        time.advance(Duration.ofMillis(50));
        balancer.tick();
    }

    private void failOften(RequestContext request, Outcome outcome) {
        for (int i = 0; i < 20; i++) {
            fail(request, outcome);
        }
    }

    private Selection retry(RequestContext request) {
        Selection first = balancer.select(request);
        first.complete(Outcome.GATEWAY_ERROR);
        return first.next().orElseThrow();
    }

    /** Fails the request on two instances. */
    private void fail(RequestContext request, Outcome outcome) {
        Selection first = balancer.select(request);
        first.complete(outcome);
        first.next().orElseThrow().complete(outcome);
    }

    private boolean isInVain(RequestContext request) {
        try (Selection selection = balancer.select(request)) {
            selection.complete(Outcome.CANCELLED);
            return selection.isFailingEverywhere();
        }
    }

    private LoadBalancer balancer(int instances) {
        LoadBalancer made = LoadBalancer.builder(Fleet.SERVICE)
                .policy(ServicePolicy.builder()
                        .strategy("random")
                        .outlierDetection(OutlierDetection.disabled())
                        .build())
                .randomness(Randomness.seeded(1))
                .clock(time)
                .build();
        made.update(Fleet.of(instances));
        return made;
    }

    /** Parses a request description such as {@code GET /users/# x-tenant=7}. */
    private static RequestContext request(String described, int id) {
        String number = Integer.toString(id);
        String name =
                number.chars().mapToObj(c -> Character.toString(c + 'a' - '0')).collect(Collectors.joining());
        String[] parts = described.replace("#", number).replace("@", name).split(" ");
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
