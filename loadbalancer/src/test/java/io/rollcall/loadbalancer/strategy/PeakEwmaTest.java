package io.rollcall.loadbalancer.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeakEwmaTest {
    private static final RequestContext ANY = RequestContext.empty();

    private final VirtualTime time = new VirtualTime();

    private LoadBalancer balancer(List<ServiceInstance> fleet) {
        ServicePolicy.Builder policy = ServicePolicy.builder().strategy(Strategies.peakEwma());
        return Balancers.of(policy.slowStart(SlowStart.disabled()), fleet, time);
    }

    /** Makes sequential calls with each instance's latency, and returns the share of {@code i0}. */
    private double shareOfI0(LoadBalancer balancer, int calls, ToDoubleFunction<String> millis, Outcome outcomeOfI0) {
        int callsToI0 = 0;
        for (int i = 0; i < calls; i++) {
            Selection selection = balancer.select(ANY);
            String id = selection.instance().id();
            time.advance(Duration.ofNanos((long) (millis.applyAsDouble(id) * 1e6)));
            selection.complete(id.equals("i0") ? outcomeOfI0 : Outcome.SUCCESS);
            callsToI0 += id.equals("i0") ? 1 : 0;
        }
        return (double) callsToI0 / calls;
    }

    @Test
    void avoidsSlowInstance() {
        LoadBalancer balancer = balancer(Fleet.of(5));

        assertThat(shareOfI0(balancer, 2_000, id -> id.equals("i0") ? 50 : 5, Outcome.SUCCESS))
                .isLessThan(0.02);
    }

    @ParameterizedTest(name = "{0} ms between calls")
    @ValueSource(ints = {50, 1})
    @Tag("extended")
    void restoresShareOfRecoveredInstance(int delayMillis) {
        LoadBalancer balancer = balancer(Fleet.of(10));
        makeSpacedCalls(balancer, delayMillis, Duration.ofMinutes(1), 1_000);
        makeSpacedCalls(balancer, delayMillis, Duration.ofMinutes(1), 25);

        assertThat(makeSpacedCalls(balancer, delayMillis, Duration.ofMinutes(10), 25))
                .isBetween(0.08, 0.12);
    }

    /** Makes spaced calls that take 25 ms, or longer on {@code i0}. Returns the share of {@code i0}. */
    private double makeSpacedCalls(LoadBalancer balancer, int delayMillis, Duration length, int millisOfI0) {
        long end = time.nanoTime() + length.toNanos();
        int calls = 0;
        double callsToI0 = 0;
        while (end - time.nanoTime() > 0) {
            callsToI0 += shareOfI0(balancer, 1, id -> id.equals("i0") ? millisOfI0 : 25, Outcome.SUCCESS);
            time.advance(Duration.ofMillis(delayMillis));
            calls++;
            balancer.tick();
        }
        return callsToI0 / calls;
    }

    @Test
    void avoidsInstanceThatFailsFast() {
        LoadBalancer balancer = balancer(Fleet.of(5));

        assertThat(shareOfI0(balancer, 2_000, id -> id.equals("i0") ? 0.1 : 5, Outcome.SERVER_ERROR))
                .isLessThan(0.02);
    }

    @Test
    void equallyFastInstancesShareByWeight() {
        LoadBalancer balancer = balancer(Fleet.weights(300, 100, 100, 100));

        assertThat(shareOfI0(balancer, 8_000, id -> 5, Outcome.SUCCESS)).isBetween(0.44, 0.56);
    }

    @Test
    void givesNewInstanceFairShareImmediatelyAmongFastInstances() {
        LoadBalancer balancer = balancer(Fleet.of(9));
        shareOfI0(balancer, 2_000, id -> 1, Outcome.SUCCESS);
        balancer.update(Fleet.of(10));
        int newInstanceCalls = 0;
        for (int i = 0; i < 10_000; i++) {
            newInstanceCalls += balancer.choose().id().equals("i9") ? 1 : 0;
        }

        assertThat(newInstanceCalls).isBetween(900, 1_100);
    }

    @Test
    void avoidsNewInstanceWhileItsFirstCallIsInFlight() {
        LoadBalancer balancer = balancer(Fleet.of(2));
        String busyId = balancer.select(ANY).instance().id();

        for (int i = 0; i < 50; i++) {
            assertThat(balancer.choose().id()).isNotEqualTo(busyId);
        }
    }

    @Test
    void prefersNewInstanceToSlowInstance() {
        LoadBalancer balancer = balancer(Fleet.of(1));
        shareOfI0(balancer, 10, id -> 200, Outcome.SUCCESS);
        balancer.update(Fleet.of(2));

        for (int i = 0; i < 50; i++) {
            assertThat(balancer.choose().id()).isEqualTo("i1");
        }
    }

    /** Fault: A hanging instance appears idle and fast, because callers cancel their calls early. */
    @ParameterizedTest(name = "others respond in {0} ms")
    @ValueSource(ints = {1, 10, 50, 200})
    void avoidsNewInstanceThatHangs(int millis) {
        LoadBalancer balancer = balancer(Fleet.of(2).subList(1, 2));
        shareOfI0(balancer, 10, id -> millis, Outcome.SUCCESS);
        balancer.update(Fleet.of(2));

        assertThat(shareOfI0(balancer, 1_000, id -> id.equals("i0") ? 300 : millis, Outcome.CANCELLED))
                .isLessThan(0.05);
    }

    @Test
    void callsCancelledEarlyDoNotLowerLatency() {
        LoadBalancer balancer = balancer(Fleet.of(9).subList(1, 9));
        shareOfI0(balancer, 2_000, id -> 10, Outcome.SUCCESS);
        balancer.update(Fleet.of(9));

        assertThat(shareOfI0(balancer, 9_000, id -> id.equals("i0") ? 1 : 10, Outcome.CANCELLED))
                .isBetween(0.09, 0.13);
    }

    @Test
    void callsInFlightCountAsMuchAsLatency() {
        LoadBalancer balancer = balancer(Fleet.of(2));
        shareOfI0(balancer, 200, id -> 5, Outcome.SUCCESS);
        List<Selection> selections = Balancers.startCalls(balancer, ANY, 100);

        assertThat(selections.stream().filter(s -> s.instance().id().equals("i0")))
                .hasSizeBetween(40, 60);
    }

    @Test
    void reportsCostOfCall() {
        Strategy strategy = Strategies.peakEwma();
        LoadBalancer balancer = Balancers.of(strategy, Fleet.of(1), time);
        assertThat(balancer.explain(ANY).candidates().get(0).stats()).isEqualTo("cost unknown, 0 in flight");

        shareOfI0(balancer, 1, id -> 3.1, Outcome.SUCCESS);
        assertThat(balancer.explain(ANY).candidates().get(0).stats()).isEqualTo("cost 3.1 ms, 0 in flight");
    }
}
