package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.InstanceHealthChangedEvent;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests health scores with slow instances, rejected requests, hash keys and preferred zones. The outlier is always
 * {@code i0}.
 */
class HealthScoresTest {
    private final Randomness random = Randomness.seeded(3);
    private ToIntFunction<String> latencyMillis = id -> 20;
    private Function<String, Outcome> outcome = id -> Outcome.SUCCESS;
    private int failures;
    private SimulatedService service;

    @ParameterizedTest
    @ValueSource(strings = {"least-request", "peak-ewma"})
    void avoidsSlowInstanceIfStrategyBalancesLoad(String strategy) {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder().strategy(strategy));
        latencyMillis = id -> id.equals("i0") ? 200 : 20;

        makeCalls(balancer, 1_000);

        assertThat(makeCalls(balancer, 2_000)).isLessThan(0.02);
    }

    @ParameterizedTest
    @ValueSource(strings = {"round-robin", "random", "ring-hash", "maglev", "rendezvous"})
    void keepsShareOfSlowInstanceUnderOtherStrategies(String strategy) {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder().strategy(strategy));
        latencyMillis = id -> id.equals("i0") ? 200 : 20;

        assertThat(makeCalls(balancer, 2_000)).isBetween(0.25, 0.42);
    }

    @Test
    void keepsShareOfSlowInstanceIfSlownessIsDisabled() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder().outlierDetection(o -> o.slowness(false)));
        latencyMillis = id -> id.equals("i0") ? 200 : 20;

        assertThat(makeCalls(balancer, 2_000)).isBetween(0.28, 0.38);
    }

    @Test
    void explainsAndReportsSlowInstanceAndItsRecovery() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder());
        latencyMillis = id -> id.equals("i0") ? 200 : 20;
        makeCalls(balancer, 1_000);

        assertThat(balancer.explain(RequestContext.empty()).toString())
                .containsPattern("i0 gets \\d% of its share: \\d+ of its last \\d+ calls were slow, against 0% at");

        latencyMillis = id -> 20;
        makeCalls(balancer, 5_000);
        assertThat(service.healthEvents)
                .extracting(InstanceHealthChangedEvent::degraded)
                .containsExactly(true, false);
    }

    @Test
    void doesNotJudgeInstanceAsSlowBecauseOthersBecameFast() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder());
        latencyMillis = id -> 100;
        makeCalls(balancer, 300);

        latencyMillis = id -> id.equals("i0") ? 100 : 2;

        assertThat(makeCalls(balancer, 3_000)).isBetween(0.28, 0.38);
    }

    /** Each phase has the form {@code seconds:latency of i0/latency of the others}. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "slow before an incident,              true,  60:20/20 120:400/20 30:600/220 600:400/20",
        "slow since an incident,               true,  180:20/20 60:400/400 600:400/20",
        "incident after a cold start,          true,  20:500/500 180:20/20 60:400/400 600:400/20",
        "incident after a lasting slowdown,    true,  60:10/10 400:50/50 60:900/900 600:900/50",
        "others become fast,                   false, 180:200/200 900:200/2",
        "others become fast in an incident,    false, 900:40/40 60:400/400 600:400/2",
        "others recover soon after the start,  false, 30:20/20 10:100/100 200:100/20",
        "others become fast after a slowdown,  false, 60:20/20 300:400/400 600:400/20",
        "others become as fast as i0 once was, false, 300:200/200 60:2/200 60:200/200 600:200/2"
    })
    void judgesInstanceByItsUsualLatency(String history, boolean avoided, String phases) {
        for (double tickInterval : List.of(0.25, 1.0)) {
            assertThat(measureShareAfter(phases, tickInterval))
                    .as("with a tick every %s s", tickInterval)
                    .isBetween(avoided ? 0 : 0.28, avoided ? 0.02 : 0.38);
        }
    }

    private double measureShareAfter(String phases, double tickInterval) {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder());
        service.tickInterval = tickInterval;
        for (String phase : phases.split(" ")) {
            int[] values =
                    Stream.of(phase.split("[:/]")).mapToInt(Integer::parseInt).toArray();
            latencyMillis = id -> id.equals("i0") ? values[1] : values[2];
            callFor(balancer, Duration.ofSeconds(values[0]));
        }
        return makeCalls(balancer, 1_000);
    }

    @Test
    void givesNewSlowInstanceTimeToWarmUp() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder());
        balancer.update(Fleet.of(3).subList(1, 3));
        makeCalls(balancer, 500);
        latencyMillis = id -> id.equals("i0") ? 200 : 20;
        balancer.update(Fleet.of(3));

        callFor(balancer, Duration.ofMinutes(6));
        assertThat(makeCalls(balancer, 1_000)).isBetween(0.28, 0.38);

        callFor(balancer, Duration.ofMinutes(4));
        assertThat(makeCalls(balancer, 1_000)).isLessThan(0.02);
    }

    @Test
    void ignoresLongCallsThatLaterCallsOvertook() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder());
        makeCalls(balancer, 300);
        List<List<Selection>> polls = Fleet.of(3).stream()
                .map(instance -> Stream.generate(() -> balancer.select(RequestContext.empty(), instance)
                                .orElseThrow())
                        .limit(10)
                        .toList())
                .toList();
        makeCalls(balancer, 300);

        for (Selection poll : polls.get(0)) {
            service.advanceTime(10);
            poll.succeeded();
        }

        assertThat(balancer.explain(RequestContext.empty()).toString()).doesNotContain("slow");
        assertThat(service.healthEvents).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"least-request", "peak-ewma", "round-robin"})
    void avoidsInstanceThatRejectsEverythingUntilOneCallSucceeds(String strategy) {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder().strategy(strategy));
        outcome = id -> id.equals("i0") ? Outcome.ofStatus(404) : Outcome.SUCCESS;

        makeCalls(balancer, 1_000);
        assertThat(makeCalls(balancer, 2_000)).isBetween(0.0001, 0.02);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("were rejected")
                .doesNotContain("not ejected");

        balancer.select(RequestContext.empty(), Fleet.of(3).get(0))
                .orElseThrow()
                .succeeded();
        assertThat(balancer.explain(RequestContext.empty()).toString()).doesNotContain("were rejected");
    }

    @Test
    void keepsShareOfInstanceThatRejectsSomeRequests() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder());
        outcome = id -> id.equals("i0") && random.nextDouble() < 0.4 ? Outcome.CLIENT_ERROR : Outcome.SUCCESS;

        assertThat(makeCalls(balancer, 3_000)).isBetween(0.28, 0.38);
    }

    @Test
    void movesNoHashKeyForRejections() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder().strategy("ring-hash"));
        List<String> owners = Balancers.owners(balancer, 100);
        outcome = id -> id.equals("i0") ? Outcome.CLIENT_ERROR : Outcome.SUCCESS;

        makeCalls(balancer, 1_000);

        assertThat(Balancers.owners(balancer, 100)).isEqualTo(owners);
    }

    @Test
    void movesNoHashKeyIfHotKeyFails() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder().strategy("ring-hash"));
        List<String> owners = Balancers.owners(balancer, 100);

        for (int i = 0; i < 200; i++) {
            makeCalls(balancer, 5);
            for (int repeat = 0; repeat < 5; repeat++) {
                balancer.select(RequestContext.keyed("hot")).complete(Outcome.SERVER_ERROR);
            }
            assertThat(i < 2 || Balancers.owners(balancer, 100).equals(owners)).isTrue();
        }
    }

    @Test
    void movesHashKeysOfInstanceThatFailsForAllKeys() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder().strategy("maglev"));
        makeCalls(balancer, 100);
        outcome = id -> id.equals("i0") ? Outcome.SERVER_ERROR : Outcome.SUCCESS;

        assertThat(makeCalls(balancer, 2_000)).isLessThan(0.01);
    }

    @Test
    void keepsHealthyInstanceInUseAfterOneErrorUnderPeakEwma() {
        LoadBalancer balancer = balancer(3, ServicePolicy.builder().strategy("peak-ewma"));
        latencyMillis = id -> 15 + random.nextInt(10);
        makeCalls(balancer, 300);

        balancer.select(RequestContext.empty(), Fleet.of(3).get(0))
                .orElseThrow()
                .complete(Outcome.SERVER_ERROR);

        assertThat(makeCalls(balancer, 1_000)).isGreaterThan(0.2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"least-request", "peak-ewma"})
    void sharesCallsByWeightWhileIdle(String strategy) {
        LoadBalancer balancer = balancer(2, ServicePolicy.builder().strategy(strategy));
        balancer.update(List.of(
                Fleet.of(2).get(0).toBuilder().weight(10).build(),
                Fleet.of(2).get(1).toBuilder().weight(100).build()));
        latencyMillis = id -> 15 + random.nextInt(10);

        assertThat(makeCalls(balancer, 3_000)).isBetween(0.07, 0.12);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 20, 50})
    void leavesPreferredZoneIfAllItsInstancesFail(int instancesPerZone) {
        LoadBalancer balancer = createBalancerPreferringFirstOfThreeZones(instancesPerZone);
        outcome = id -> Integer.parseInt(id.substring(1)) < instancesPerZone ? Outcome.SERVER_ERROR : Outcome.SUCCESS;

        makeCalls(balancer, 1_000);

        assertThat(measureFailureRate(balancer, 2_000)).isLessThan(0.1);
    }

    @Test
    @Tag("extended")
    void leavesFailingZoneAlthoughTheLastCallsToOtherZonesFailed() {
        LoadBalancer balancer = createBalancerPreferringFirstOfThreeZones(20);
        outcome = id -> Outcome.SERVER_ERROR;
        makeCalls(balancer, 3_000);
        outcome = id -> Outcome.SUCCESS;
        callFor(balancer, Duration.ofMinutes(5));
        outcome = id -> Integer.parseInt(id.substring(1)) < 20 ? Outcome.SERVER_ERROR : Outcome.SUCCESS;

        makeCalls(balancer, 1_000);

        assertThat(measureFailureRate(balancer, 2_000)).isLessThan(0.1);
    }

    @Test
    void sendsFewCallsToPreferredInstanceThatStillHangsAfterItsEjection() {
        LoadBalancer balancer = createBalancerPreferringFirstOfThreeZones(1);
        outcome = id -> id.equals("i0") ? Outcome.TIMEOUT : Outcome.SUCCESS;
        makeCalls(balancer, 10);
        List<Selection> hangingCalls = new ArrayList<>();

        while (hangingCalls.isEmpty() || balancer.choose().id().equals("i0")) {
            Selection selection = balancer.select(RequestContext.empty());
            if (selection.instance().id().equals("i0")) {
                hangingCalls.add(selection);
            } else {
                selection.succeeded();
            }
            service.advanceTime(0.25);
            assertThat(hangingCalls).hasSizeLessThan(4);
        }

        hangingCalls.get(0).succeeded();
        balancer.tick();
        assertThat(balancer.choose().id()).isEqualTo("i0");
    }

    private LoadBalancer createBalancerPreferringFirstOfThreeZones(int instancesPerZone) {
        LoadBalancer balancer =
                balancer(3 * instancesPerZone, ServicePolicy.builder().prefer(Subset.zone("z0")));
        List<ServiceInstance> fleet = Fleet.of(3 * instancesPerZone);
        balancer.update(IntStream.range(0, fleet.size())
                .mapToObj(i -> fleet.get(i).toBuilder()
                        .zone("z" + i / instancesPerZone)
                        .build())
                .toList());
        return balancer;
    }

    private double measureFailureRate(LoadBalancer balancer, int calls) {
        failures = 0;
        makeCalls(balancer, calls);
        return (double) failures / calls;
    }

    private LoadBalancer balancer(int instances, ServicePolicy.Builder policy) {
        service = new SimulatedService(instances, policy);
        return service.balancer;
    }

    private void callFor(LoadBalancer balancer, Duration duration) {
        double endSeconds = service.now() + duration.toSeconds();
        while (service.now() < endSeconds) {
            makeCalls(balancer, 10);
        }
    }

    /** Makes one call at a time, and returns the share of {@code i0}. */
    private double makeCalls(LoadBalancer balancer, int calls) {
        int firstInstanceCalls = 0;
        for (int i = 0; i < calls; i++) {
            String key = "k" + random.nextInt(5_000);
            Selection selection = balancer.select(RequestContext.keyed(key));
            String id = selection.instance().id();
            service.advanceTime(latencyMillis.applyAsInt(id) / 1e3);
            Outcome result = outcome.apply(id);
            selection.complete(result);
            failures += result.isFailure() ? 1 : 0;
            firstInstanceCalls += id.equals("i0") ? 1 : 0;
        }
        return (double) firstInstanceCalls / calls;
    }
}
