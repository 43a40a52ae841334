package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what happens when {@code require} starts or stops excluding an instance. */
class RequireTest {
    private static final ServiceInstance OLD =
            Fleet.instance("i0").version("1.0.0").build();
    private static final ServiceInstance NEW =
            Fleet.instance("i1").version("2.0.0").build();

    private static ServicePolicy.Builder requireVersion(String range) {
        return ServicePolicy.builder().strategy("smooth-weighted-round-robin").require(Subset.version(range));
    }

    @Test
    void treatsNewlyExcludedInstanceAsRemovedButStillExplainsIt() {
        LoadBalancer balancer = Balancers.of(requireVersion("*"), List.of(OLD, NEW));

        balancer.setPolicy(requireVersion("1.x").build());

        assertThat(balancer.select(RequestContext.empty(), NEW)).isEmpty();
        assertThat(balancer.explain(RequestContext.empty()).toString()).contains("i1 version 2.0.0");
    }

    @Test
    void skipsSlowStartOfInstanceThatNewPolicyAllows() {
        LoadBalancer balancer = Balancers.of(requireVersion("1.x"), List.of(OLD, NEW));

        balancer.setPolicy(requireVersion("*")
                .slowStart(SlowStart.over(Duration.ofMinutes(1)))
                .build());

        assertThat(Balancers.shares(balancer, 100)).isEqualTo(Map.of("i0", 50, "i1", 50));
    }

    @Test
    void excludesRelabeledInstanceOfLargeServiceBeforeNextTick() {
        List<ServiceInstance> fleet = new ArrayList<>(Fleet.inZone("a", 200));
        LoadBalancer balancer = Balancers.of(ServicePolicy.builder().require(Subset.zone("a")), fleet);

        fleet.set(7, fleet.get(7).toBuilder().zone("b").build());
        balancer.update(fleet);

        assertThat(balancer.eligibleInstances(RequestContext.empty())).hasSize(199);
    }

    static Stream<Named<Consumer<LoadBalancer>>> changesThatDiscardStatistics() {
        return Stream.of(
                Named.of(
                        "policy",
                        balancer -> balancer.setPolicy(requireVersion("1.x").build())),
                Named.of(
                        "metadata",
                        balancer -> balancer.update(
                                List.of(OLD, NEW.toBuilder().version("3.0.0").build()))),
                Named.of(
                        "restart",
                        balancer -> balancer.update(
                                List.of(OLD, NEW.toBuilder().generation(7).build()))),
                Named.of(
                        "network outage",
                        balancer -> balancer.select(RequestContext.empty(), NEW)
                                .orElseThrow()
                                .complete(Outcome.UNREACHABLE)));
    }

    @ParameterizedTest
    @MethodSource("changesThatDiscardStatistics")
    void endsEjectionAndDegradationIfStatisticsAreDiscarded(Consumer<LoadBalancer> change) {
        SimulatedService service = new SimulatedService(0, requireVersion("<3"));
        service.balancer.update(List.of(OLD, NEW));
        service.call(1, 10, 0.01, Outcome.SERVER_ERROR);

        change.accept(service.balancer);
        service.advanceTime(2);

        assertThat(service.ejections).hasSize(1);
        assertThat(service.ejectedSeconds).hasSize(1);
        assertThat(service.healthEvents).extracting(event -> event.degraded()).containsExactly(true, false);
    }
}
