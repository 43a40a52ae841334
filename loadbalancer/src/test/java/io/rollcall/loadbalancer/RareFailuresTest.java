package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.SimulatedService.Traffic;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a service whose instance 0 fails a few percent of its calls. */
class RareFailuresTest {
    private static final String REDUCED_SHARE = "of its share";

    private SimulatedService service = new SimulatedService(3, "least-request");

    @ParameterizedTest
    @CsvSource({"least-request, 3, 0.02", "least-request, 8, 0.05", "round-robin, 2, 0.03", "peak-ewma, 3, 0.03"})
    @Tag("extended")
    void avoidsTwoThirdsOfFailuresWithoutEjecting(String strategy, int instances, double rate) {
        service = new SimulatedService(instances, strategy);
        failRandomly(rate);

        assertThat(service.sendTraffic(50, 600).failedShare()).isLessThan(rate / instances / 3);
        assertThat(service.ejections).isEmpty();
    }

    @Test
    void explainsBothFailureRates() {
        for (int call = 1; call <= 2_000; call++) {
            service.call(0, 1, 0.01, call % 25 == 0 ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
            service.call(1, 1, 0.01, call % 500 == 250 ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
        }

        assertThat(service.explanation())
                .contains("i0 gets 6% of its share: 4.0% of its last ")
                .contains(" calls failed, against 0.2% at the other instances");
    }

    @Test
    void movesNoCallsToInstanceThatTimesOutMoreOften() {
        service = new SimulatedService(2, "round-robin");
        service.timeLimit = 0.05;
        service.status = instance -> {
            int failure = instance == 0 ? 500 : SimulatedService.HANGS;
            return service.random.nextDouble() < (instance == 0 ? 0.02 : 0.05) ? failure : 200;
        };

        assertThat(service.sendTraffic(50, 300).shareOf(1)).isLessThan(0.55);
    }

    @Test
    void keepsSharesIfAllInstancesFailEqually() {
        service.status = instance -> service.random.nextDouble() < 0.03 ? 500 : 200;

        assertThat(service.sendTraffic(50, 300).shareOf(0)).isBetween(0.3, 0.37);
    }

    @ParameterizedTest
    @CsvSource({"50, 300", "12000, 5"})
    @Tag("extended")
    void toleratesHalfAPercentOfFailuresAtAnyCallRate(int callsPerSecond, int seconds) {
        failEvery(200);

        assertThat(service.sendTraffic(callsPerSecond, seconds).shareOf(0)).isGreaterThan(0.31);
    }

    @Test
    void countsBurstWithinOneTickAsOneFailure() {
        for (int i = 0; i < 10; i++) {
            service.call(0, 1, 0, Outcome.SERVER_ERROR);
            service.call(0, 24, 0, Outcome.SUCCESS);
            service.call(1, 50, 0, Outcome.SUCCESS);
        }
        service.advanceTime(0.25);

        assertThat(service.explanation()).doesNotContain(REDUCED_SHARE);
    }

    @Test
    @Tag("extended")
    void limitsQueueingInLargeBusyFleet() {
        assertThat(latencyAtHighLoad(ServicePolicy.builder()))
                .isLessThan(2 * latencyAtHighLoad(policyWithoutDetection()));
    }

    @ParameterizedTest
    @CsvSource({"75, 1, 150", "10, 1, 20", "75, 300, 30"})
    void restoresShareOfRepairedInstanceWithTimeOrCalls(int maxEjection, int callsPerSecond, int seconds) {
        service = new SimulatedService(
                3, ServicePolicy.builder().outlierDetection(o -> o.maxEjection(Duration.ofSeconds(maxEjection))));
        failUntilAvoided();

        service.status = instance -> 200;
        service.sendTraffic(callsPerSecond, seconds);

        assertThat(service.explanation()).doesNotContain(REDUCED_SHARE);
    }

    @Test
    void restoresShareSoonAfterFrequentFailures() {
        service.sendTraffic(40, 20);
        failEvery(3);
        service.sendTraffic(40, 30);

        service.status = instance -> 200;
        service.sendTraffic(40, 40);

        assertThat(service.explanation()).doesNotContain(REDUCED_SHARE);
    }

    static Stream<ServicePolicy.Builder> policiesWithoutComparison() {
        return Stream.of(
                policyWithoutDetection(),
                ServicePolicy.builder().strategy("ring-hash"),
                ServicePolicy.builder().route(Route.to(Subset.all())));
    }

    @ParameterizedTest
    @MethodSource("policiesWithoutComparison")
    void restoresShareAtNextTickIfPolicyRulesOutComparison(ServicePolicy.Builder policy) {
        failUntilAvoided();

        service.balancer.setPolicy(policy.build());
        service.advanceTime(0.25);

        assertThat(service.explanation()).doesNotContain(REDUCED_SHARE);
        assertThat(service.sendTraffic(100, 60).shareOf(0)).isGreaterThan(0.28);
    }

    @Test
    void keepsCallsInTheirZone() {
        service = new SimulatedService(0, ServicePolicy.builder().locality(Locality.ofZone("z0")));
        service.balancer.update(IntStream.range(0, 9)
                .mapToObj(i -> Fleet.instance("i" + i).zone("z" + i / 3).build())
                .toList());
        failUntilAvoided();

        Traffic traffic = service.sendTraffic(50, 60);

        assertThat(IntStream.range(3, 9).mapToDouble(traffic::shareOf).sum()).isLessThan(0.02);
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 500})
    void prefersRareFailuresToBrokenInstanceIfCapacityIsNeeded(int status) {
        service.workers = 4;
        service.serviceTime = instance -> 0.1;
        failEvery(25);
        IntUnaryOperator rarelyFailingStatus = service.status;
        service.status = instance -> instance == 1 ? status : rarelyFailingStatus.applyAsInt(instance);

        // Each instance can serve 40 calls per second, so the only healthy instance is not enough.
        Traffic traffic = service.sendTraffic(60, 200);

        assertThat(traffic.failedShare()).isLessThan(0.04);
        assertThat(traffic.meanLatency()).isLessThan(0.15);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "2, false"})
    void comparesSharedInstanceButNotPreviewWithSharedInstances(int failingIndex, boolean degraded) {
        service = new SimulatedService(0, ServicePolicy.builder().laneHeader("x-lane"));
        ServiceInstance preview = Fleet.instance("i2").metadata("lane", "pr-1").build();
        service.balancer.update(
                Stream.concat(Fleet.of(2).stream(), Stream.of(preview)).toList());

        for (int call = 1; call <= 1_000; call++) {
            Outcome outcome = call % 25 == 0 ? Outcome.SERVER_ERROR : Outcome.SUCCESS;
            service.call(0, 1, 0.01, failingIndex == 0 ? outcome : Outcome.SUCCESS);
            service.call(1, 1, 0.01, Outcome.SUCCESS);
            service.balancer
                    .select(RequestContext.of("x-lane", "pr-1"))
                    .complete(failingIndex == 2 ? outcome : Outcome.SUCCESS);
        }

        assertThat(service.healthEvents).hasSize(degraded ? 1 : 0);
    }

    private static ServicePolicy.Builder policyWithoutDetection() {
        return ServicePolicy.builder().outlierDetection(OutlierDetection.disabled());
    }

    /** Returns the mean latency of eight instances at 92% load. */
    private double latencyAtHighLoad(ServicePolicy.Builder policy) {
        service = new SimulatedService(8, policy);
        service.workers = 4;
        service.serviceTime = instance -> 0.2 * Math.exp(0.5 * service.random.nextGaussian() - 0.125);
        failRandomly(0.03);
        return service.sendTraffic(147, 200).meanLatency();
    }

    private void failUntilAvoided() {
        failEvery(25);
        service.sendTraffic(100, 60);
        assertThat(service.explanation()).contains(REDUCED_SHARE);
    }

    private void failRandomly(double rate) {
        service.status = instance -> instance == 0 && service.random.nextDouble() < rate ? 500 : 200;
    }

    private void failEvery(int period) {
        int[] calls = {0};
        service.status = instance -> instance == 0 && ++calls[0] % period == 0 ? 500 : 200;
    }
}
