package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarnedShareTest {
    private static final long NORMAL_MILLIS = 10;

    private final SimulatedService service = new SimulatedService(10, "round-robin");
    private final LoadBalancer balancer = service.balancer;

    @Test
    void limitsCallsToColdInstanceUntilItIsFast() {
        makeCalls(20, instance -> NORMAL_MILLIS);
        balancer.update(Fleet.of(11));

        assertThat(makeCalls(60, instance -> isNewInstance(instance) ? 5 * NORMAL_MILLIS : NORMAL_MILLIS))
                .isLessThan(1 / 400.0);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("i10 gets 2% of its share: in slow start, which advances while its latency is normal");

        makeCalls(60, instance -> NORMAL_MILLIS);
        assertThat(makeCalls(10, instance -> NORMAL_MILLIS)).isBetween(0.09, 0.092);
        assertThat(balancer.explain(RequestContext.empty()).toString()).doesNotContain("of its share");
    }

    @Test
    void givesFullShareToSlowInstanceAfterFiveMinutes() {
        makeCalls(20, instance -> NORMAL_MILLIS);
        balancer.update(Fleet.of(11));

        makeCalls(310, instance -> isNewInstance(instance) ? 5 * NORMAL_MILLIS : NORMAL_MILLIS);

        assertThat(makeCalls(10, instance -> NORMAL_MILLIS)).isBetween(0.09, 0.092);
    }

    @Test
    void givesFullShareImmediatelyAtLowCallRate() {
        for (int i = 0; i < 20; i++) {
            makeCalls(1, instance -> 2_000);
        }
        balancer.update(Fleet.of(11));

        assertThat(Balancers.shares(balancer, 110)).containsEntry("i10", 10);
    }

    @Test
    void doesNotFloodLastOldInstance() {
        makeCalls(20, instance -> NORMAL_MILLIS);
        List<ServiceInstance> fleet = new ArrayList<>(Fleet.of(20));

        balancer.update(fleet);
        balancer.update(fleet.subList(9, 20));

        assertThat(Balancers.shares(balancer, 10_000).get("i9")).isLessThan(1_300);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "5, 0", "7, 0.118", "10, 0.25", "20, 0.5"})
    void warmsUpSlowSuccessorsIfFleetGrowsByMoreThanHalf(int newCount, double expectedShare) {
        List<ServiceInstance> oldInstances = Fleet.of(10);
        makeCalls(20, instance -> NORMAL_MILLIS);
        balancer.update(Fleet.of(10 + newCount));

        double share = makeCalls(60, instance -> (oldInstances.contains(instance) ? 1 : 5) * NORMAL_MILLIS);

        assertThat(share * newCount).isCloseTo(expectedShare, within(0.02));
    }

    /** A caller that only chooses instances reports no latencies that slow start could use. */
    @Test
    void raisesShareEachSecondIfCallerOnlyChooses() {
        List<Integer> callsPerSecond = new ArrayList<>();
        for (int second = 0; second < 16; second++) {
            if (second == 10) {
                balancer.update(Fleet.of(11));
            }
            callsPerSecond.add(Balancers.shares(balancer, 1_100).getOrDefault("i10", 0));
            service.advanceTime(1);
        }

        assertThat(callsPerSecond.subList(10, 12)).allMatch(calls -> calls < 10);
        assertThat(callsPerSecond.subList(10, 16)).isSorted().endsWith(100);
    }

    private static boolean isNewInstance(ServiceInstance instance) {
        return instance.id().equals("i10");
    }

    /** Makes sequential calls with the latency from {@code millis}, and returns the new instance's share. */
    private double makeCalls(int seconds, ToLongFunction<ServiceInstance> millis) {
        double endSeconds = service.now() + seconds;
        int calls = 0;
        int newInstanceCalls = 0;
        while (service.now() < endSeconds) {
            Selection selection = balancer.select(RequestContext.empty());
            calls++;
            newInstanceCalls += isNewInstance(selection.instance()) ? 1 : 0;
            service.advanceTime(millis.applyAsLong(selection.instance()) / 1e3);
            selection.succeeded();
        }
        return (double) newInstanceCalls / calls;
    }
}
