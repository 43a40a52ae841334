package io.rollcall.benchmarks.simulator.invariants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.benchmarks.simulator.engine.Caller;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.engine.Transport;
import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.Explanation;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests instances that reject calls because of overload, and quotas that all instances enforce. */
class OverloadTest {
    private static final int CALLS = 6_000;
    private static final String STRATEGIES = "io.rollcall.loadbalancer.strategy.Strategies#names";

    private final Simulation simulation = new Simulation(1);
    private final Caller caller = new Caller(simulation, LoadBalancer.builder("users"), Randomness.seeded(1));
    private final LoadBalancer balancer = caller.balancer();
    private final Map<String, Integer> callsByInstance = new TreeMap<>();
    private Map<String, String> headers = Map.of();
    private int rejections;
    private int attempts;

    /**
     * Fault: An overloaded instance rejects calls quickly, so it appears fast and attracts more calls. If one of three
     * instances returns 429, 33% to 67% of all calls fail. In a related fault, an exhausted client quota ejects all
     * instances.
     */
    @ParameterizedTest
    @MethodSource(STRATEGIES)
    void sendsFewCallsToOverloadedInstance(String strategy) {
        configureBalancer(strategy, 3);

        makeCalls((instance, isHeavyUser) -> instance.equals("i0"));

        assertThat(rejections).isZero();
        assertThat(callsByInstance.getOrDefault("i0", 0)).isBetween(1, CALLS / 20);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("i0 gets 5% of its share: refused 100% of its latest")
                .doesNotContain("ejected");
    }

    @ParameterizedTest
    @MethodSource(STRATEGIES)
    void instanceKeepsTheShareThatItAccepts(String strategy) {
        configureBalancer(strategy, 3);
        int[] calls = {0};

        makeCalls((instance, isHeavyUser) -> instance.equals("i0") && ++calls[0] % 3 == 0);

        assertThat(rejections).isZero();
        assertThat(share("i0")).isGreaterThan(0.5);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .containsPattern("i0 gets (6|7).% of its share: refused 3.% of its latest")
                .doesNotContain("ejected");
    }

    @Test
    void shiftsLoadOfTwoOverloadedInstancesToThird() {
        configureBalancer("least-request", 3);

        makeCalls((instance, isHeavyUser) -> !instance.equals("i2"));

        assertThat(rejections).isLessThan(CALLS / 100);
        assertThat(attempts).isLessThan(CALLS * 120 / 100);
    }

    @Test
    void restoresShareWhenInstanceAcceptsCallsAgain() {
        configureBalancer("least-request", 3);
        makeCalls((instance, isHeavyUser) -> instance.equals("i0"));

        makeCalls((instance, isHeavyUser) -> false);
        callsByInstance.clear();
        makeCalls((instance, isHeavyUser) -> false);

        assertThat(callsByInstance.getOrDefault("i0", 0)).isCloseTo(CALLS / 3, within(CALLS / 30));
    }

    @Test
    void honorsRetryAfterIfInstanceRejectsNearlyAllCalls() {
        configureBalancer("round-robin", 3);
        headers = Map.of("Retry-After", "60");

        makeCalls((instance, isHeavyUser) -> instance.equals("i0"));

        assertThat(callsByInstance.getOrDefault("i0", 0)).isLessThan(20);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .containsPattern(
                        "left out: i0 refused 100% of its latest \\d+ calls, and its Retry-After ends in 3\\d s");
        simulation.runFor(Duration.ofSeconds(60));
        balancer.tick();
        assertThat(Stream.generate(() -> balancer.choose().id()).limit(100)).contains("i0");
    }

    @Test
    void ignoresRetryAfterIfInstanceRejectsFewCalls() {
        configureBalancer("round-robin", 3);
        headers = Map.of("Retry-After", "60");
        int[] calls = {0};

        makeCalls((instance, isHeavyUser) -> instance.equals("i0") && ++calls[0] % 20 == 0);

        assertThat(share("i0")).isCloseTo(0.95, within(0.06));
    }

    @ParameterizedTest
    @MethodSource(STRATEGIES)
    @Tag("extended")
    void keepsSharesIfCallerExceedsQuota(String strategy) {
        configureBalancer(strategy, 3);
        headers = Map.of("Retry-After", "60");

        makeCalls((instance, isHeavyUser) -> true);

        assertThat(rejections).isEqualTo(CALLS);
        assertThat(attempts).isLessThan(CALLS * 102 / 100);
        assertEqualWeights();
    }

    @ParameterizedTest
    @MethodSource(STRATEGIES)
    void keepsSharesIfUserExceedsQuota(String strategy) {
        configureBalancer(strategy, 3);

        makeCalls((instance, isHeavyUser) -> isHeavyUser);

        assertThat(rejections).isEqualTo(CALLS / 5);
        assertThat(attempts).isLessThan(CALLS * 102 / 100);
        assertEqualWeights();
    }

    @ParameterizedTest
    @MethodSource(STRATEGIES)
    void distinguishesOverloadFromQuota(String strategy) {
        configureBalancer(strategy, 3);

        makeCalls((instance, isHeavyUser) -> isHeavyUser || instance.equals("i0"));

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
        configureBalancer("round-robin", 2);

        for (int i = 0; i < 100; i++) {
            balancer.select(RequestContext.empty()).complete(Outcome.OVERLOADED);
        }

        assertEqualWeights();
    }

    /** Returns the requests of one of the three instances, relative to an equal share. */
    private double share(String id) {
        return callsByInstance.getOrDefault(id, 0) * 3.0 / attempts;
    }

    private void assertEqualWeights() {
        assertThat(balancer.explain(RequestContext.empty()).candidates())
                .extracting(Explanation.CandidateStats::weight)
                .containsOnly((double) ServiceInstance.DEFAULT_WEIGHT);
    }

    private void configureBalancer(String strategy, int instances) {
        balancer.setPolicy(Cluster.policy(strategy).build());
        ServiceInstance.Builder instance = ServiceInstance.named("users").host("10.0.0.1");
        balancer.update(IntStream.range(0, instances)
                .mapToObj(i -> instance.id("i" + i).port(1 + i).build())
                .toList());
    }

    /** Makes a call every 5 ms, 20% of them from one heavy user. */
    private void makeCalls(BiPredicate<String, Boolean> rejects) {
        for (int i = 0; i < CALLS; i++) {
            boolean isHeavyUser = i % 5 == 0;
            Transport transport = (instance, reply) -> {
                attempts++;
                callsByInstance.merge(instance.id(), 1, Integer::sum);
                reply.respond(rejects.test(instance.id(), isHeavyUser) ? 429 : 200, headers);
            };
            CallRequest request = CallRequest.idempotent("read").key(isHeavyUser ? "heavy" : "user-" + i % 997);
            caller.call(request, transport, status -> rejections += status.orElseThrow() == 429 ? 1 : 0);
            simulation.runFor(Duration.ofMillis(5));
            if (i % 50 == 0) {
                balancer.tick();
            }
        }
    }
}
