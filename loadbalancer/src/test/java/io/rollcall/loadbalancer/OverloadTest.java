package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests instances that reject calls because of overload, and quotas that all instances enforce. */
class OverloadTest {
    private static final int CALLS = 6_000;
    private static final int ATTEMPTS = 3;

    private final VirtualTime time = new VirtualTime();
    private final Map<String, Integer> callsByInstance = new TreeMap<>();
    private Duration retryAfter = Duration.ZERO;
    private int rejections;
    private int attempts;

    /** Returns all strategies except the test strategy that ignores shares and picks the newest instance. */
    static Stream<Strategy> strategies() {
        return Strategies.names().stream()
                .filter(name -> !name.equals("newest"))
                .map(Strategies::named);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    @Tag("F82")
    void sendsFewCallsToOverloadedInstance(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, Fleet.of(3), time);

        makeCalls(balancer, (instance, isHeavyUser) -> instance.equals("i0"));

        assertThat(rejections).isZero();
        assertThat(callsByInstance.getOrDefault("i0", 0)).isBetween(1, CALLS / 20);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("i0 gets 5% of its share: refused 100% of its latest")
                .doesNotContain("ejected");
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void instanceKeepsTheShareThatItAccepts(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, Fleet.of(3), time);
        int[] calls = {0};

        makeCalls(balancer, (instance, isHeavyUser) -> instance.equals("i0") && ++calls[0] % 3 == 0);

        assertThat(rejections).isZero();
        assertThat(share("i0")).isGreaterThan(0.5);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .containsPattern("i0 gets (6|7).% of its share: refused 3.% of its latest")
                .doesNotContain("ejected");
    }

    @Test
    void shiftsLoadOfTwoOverloadedInstancesToThird() {
        LoadBalancer balancer = Balancers.of(Strategies.leastRequest(), Fleet.of(3), time);

        makeCalls(balancer, (instance, isHeavyUser) -> !instance.equals("i2"));

        assertThat(rejections).isLessThan(CALLS / 100);
        assertThat(attempts).isLessThan(CALLS * 120 / 100);
    }

    @Test
    void restoresShareWhenInstanceAcceptsCallsAgain() {
        LoadBalancer balancer = Balancers.of(Strategies.leastRequest(), Fleet.of(3), time);
        makeCalls(balancer, (instance, isHeavyUser) -> instance.equals("i0"));

        makeCalls(balancer, (instance, isHeavyUser) -> false);
        callsByInstance.clear();
        makeCalls(balancer, (instance, isHeavyUser) -> false);

        assertThat(callsByInstance.getOrDefault("i0", 0)).isCloseTo(CALLS / 3, within(CALLS / 30));
    }

    @Test
    void honorsRetryAfterIfInstanceRejectsNearlyAllCalls() {
        LoadBalancer balancer = Balancers.of(Strategies.roundRobin(), Fleet.of(3), time);
        retryAfter = Duration.ofSeconds(60);

        makeCalls(balancer, (instance, isHeavyUser) -> instance.equals("i0"));

        assertThat(callsByInstance.getOrDefault("i0", 0)).isLessThan(20);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .containsPattern(
                        "left out: i0 refused 100% of its latest \\d+ calls, and its Retry-After ends in 3\\d s");
        time.advance(Duration.ofSeconds(60));
        balancer.tick();
        assertThat(Balancers.shares(balancer, 100)).containsKey("i0");
    }

    @Test
    void ignoresRetryAfterIfInstanceRejectsFewCalls() {
        LoadBalancer balancer = Balancers.of(Strategies.roundRobin(), Fleet.of(3), time);
        retryAfter = Duration.ofSeconds(60);
        int[] calls = {0};

        makeCalls(balancer, (instance, isHeavyUser) -> instance.equals("i0") && ++calls[0] % 20 == 0);

        assertThat(share("i0")).isCloseTo(0.95, within(0.06));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    @Tag("F82")
    @Tag("extended")
    void keepsSharesIfCallerExceedsQuota(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, Fleet.of(3), time);
        retryAfter = Duration.ofSeconds(60);

        makeCalls(balancer, (instance, isHeavyUser) -> true);

        assertThat(rejections).isEqualTo(CALLS);
        assertThat(attempts).isLessThan(CALLS * 102 / 100);
        assertEqualWeights(balancer);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    @Tag("F82")
    void keepsSharesIfUserExceedsQuota(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, Fleet.of(3), time);

        makeCalls(balancer, (instance, isHeavyUser) -> isHeavyUser);

        assertThat(rejections).isEqualTo(CALLS / 5);
        assertThat(attempts).isLessThan(CALLS * 102 / 100);
        assertEqualWeights(balancer);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void distinguishesOverloadFromQuota(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, Fleet.of(3), time);

        makeCalls(balancer, (instance, isHeavyUser) -> isHeavyUser || instance.equals("i0"));

        assertThat(rejections).isBetween(CALLS / 5, CALLS / 5 + CALLS / 100);
        assertThat(attempts).isLessThan(CALLS * 110 / 100);
        assertThat(balancer.explain(RequestContext.empty()).stages())
                .extracting(Explanation.Stage::name)
                .filteredOn(stage -> stage.contains("of its share"))
                .singleElement()
                .asString()
                .startsWith("i0 gets 5%");
    }

    @Test
    void doesNotEjectForRejections() {
        LoadBalancer balancer = Balancers.of(Strategies.roundRobin(), Fleet.of(2), time);

        for (int i = 0; i < 100; i++) {
            balancer.select(RequestContext.empty()).complete(Outcome.OVERLOADED);
        }

        assertEqualWeights(balancer);
    }

    /** Returns the requests of one of the three instances, relative to an equal share. */
    private double share(String id) {
        return callsByInstance.getOrDefault(id, 0) * 3.0 / attempts;
    }

    private static void assertEqualWeights(LoadBalancer balancer) {
        assertThat(balancer.explain(RequestContext.empty()).candidates())
                .extracting(Explanation.CandidateStats::weight)
                .containsOnly((double) Fleet.of(1).get(0).weight());
    }

    /** Makes a call every 5 ms, 20% of them from one heavy user. Retries rejected calls as the SDK does. */
    private void makeCalls(LoadBalancer balancer, BiPredicate<String, Boolean> rejects) {
        for (int i = 0; i < CALLS; i++) {
            boolean isHeavyUser = i % 5 == 0;
            String user = isHeavyUser ? "heavy" : "user-" + i % 997;
            Optional<Selection> selection = Optional.of(balancer.select(RequestContext.keyed(user)));
            boolean rejected = true;
            for (int attempt = 1; rejected && selection.isPresent(); attempt++) {
                Selection call = selection.get();
                rejected = rejects.test(call.instance().id(), isHeavyUser);
                attempts++;
                callsByInstance.merge(call.instance().id(), 1, Integer::sum);
                call.reportRetryAfter(retryAfter);
                call.complete(rejected ? Outcome.OVERLOADED : Outcome.SUCCESS);
                boolean shouldRetry = rejected && attempt < ATTEMPTS && !call.isFailingEverywhere();
                selection = shouldRetry ? call.next() : Optional.empty();
            }
            rejections += rejected ? 1 : 0;
            time.advance(Duration.ofMillis(5));
            if (i % 50 == 0) {
                balancer.tick();
            }
        }
    }
}
