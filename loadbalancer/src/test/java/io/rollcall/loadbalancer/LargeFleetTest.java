package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.event.PlanCompiledEvent;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a change to many instances does not recompile the routing plan once per instance. */
class LargeFleetTest {
    private static final int SIZE = 1_000;
    /** This limit is small compared with the {@value #SIZE} instances, half of which change. */
    private static final int MAX_PLANS = 150;

    private final VirtualTime time = new VirtualTime();
    private final AtomicInteger plans = new AtomicInteger();

    private boolean probesSucceed;

    /** Returns all strategies except the example strategy, which always picks the same instance. */
    static Stream<String> strategies() {
        return Strategies.names().stream().filter(name -> !name.equals("newest"));
    }

    private LoadBalancer balancer(String strategy, List<ServiceInstance> instances) {
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .policy(ServicePolicy.builder().strategy(strategy).build())
                .randomness(Randomness.seeded(1))
                .clock(time)
                .probe(instance -> CompletableFuture.completedFuture(probesSucceed))
                .listener(new LoadBalancerListener() {
                    @Override
                    public void onPlanCompiled(PlanCompiledEvent event) {
                        plans.incrementAndGet();
                    }
                })
                .build();
        balancer.update(instances);
        plans.set(0);
        return balancer;
    }

    private static boolean isOdd(ServiceInstance instance) {
        return Integer.parseInt(instance.id().substring(1)) % 2 == 1;
    }

    /** Returns how many calls each dead instance receives. */
    private static Map<String, Integer> countRefusals(LoadBalancer balancer, int calls) {
        Map<String, Integer> refusals = new TreeMap<>();
        for (int call = 0; call < calls; call++) {
            try (Selection selection = balancer.select(RequestContext.keyed("k" + call))) {
                if (isOdd(selection.instance())) {
                    refusals.merge(selection.instance().id(), 1, Integer::sum);
                    selection.complete(Outcome.CONNECTION_REFUSED);
                } else {
                    selection.succeeded();
                }
            }
        }
        return refusals;
    }

    @ParameterizedTest
    @MethodSource("strategies")
    @Tag("extended")
    void callsEachDeadInstanceOnce(String strategy) {
        Map<String, Integer> refusals = countRefusals(balancer(strategy, Fleet.of(SIZE)), 5 * SIZE);

        assertThat(refusals).hasSizeGreaterThan(SIZE / 3);
        assertThat(refusals.values()).containsOnly(1);
        assertThat(plans).hasValueLessThan(MAX_PLANS);
    }

    @Test
    void returningInstancesShareOnePlanRebuild() {
        LoadBalancer balancer = balancer("round-robin", Fleet.of(SIZE));
        countRefusals(balancer, 3 * SIZE);
        probesSucceed = true;
        time.advance(Duration.ofSeconds(2));
        balancer.tick();
        plans.set(0);
        balancer.tick();

        assertThat(plans).hasValue(1);
        assertThat(balancer.explain(RequestContext.empty()).candidates()).hasSize(SIZE);
    }

    @Test
    void ejectsHalfOfTheFleetWithFewPlans() {
        LoadBalancer balancer = balancer("round-robin", Fleet.of(SIZE));
        for (int call = 0; call < 20 * SIZE; call++) {
            Selection selection = balancer.select(RequestContext.empty());
            selection.complete(isOdd(selection.instance()) ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
        }
        balancer.tick();

        assertThat(balancer.explain(RequestContext.empty()).candidates()).hasSize(SIZE / 2);
        assertThat(plans).hasValueLessThan(MAX_PLANS);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    @Tag("extended")
    void stopsCallingDrainingOrRemovedInstanceImmediately(String strategy) {
        List<ServiceInstance> fleet = new ArrayList<>(Fleet.of(SIZE));
        LoadBalancer balancer = balancer(strategy, fleet);
        for (int i = 0; i < SIZE / 4; i++) {
            ServiceInstance removedInstance = fleet.remove(i);
            ServiceInstance drainingInstance =
                    fleet.get(i).toBuilder().status(InstanceStatus.DRAINING).build();
            fleet.set(i, drainingInstance);
            balancer.update(fleet);

            assertThat(balancer.snapshot().instances()).hasSize(fleet.size());
            for (int call = 0; call < 5; call++) {
                assertThat(fleet.indexOf(balancer.choose(RequestContext.keyed(removedInstance.id() + call))))
                        .isGreaterThan(i);
            }
        }

        assertThat(plans).hasValueLessThan(2 * MAX_PLANS);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void explanationOmitsLeavingInstances(String strategy) {
        List<ServiceInstance> fleet = new ArrayList<>(Fleet.of(SIZE));
        LoadBalancer balancer = balancer(strategy, fleet);
        RequestContext request = RequestContext.keyed("k");
        ServiceInstance removedInstance = balancer.explain(request).choice();
        fleet.remove(removedInstance);
        balancer.update(fleet);

        assertThat(balancer.explain(request).choice()).isNotEqualTo(removedInstance);
        assertThat(balancer.explain(request).candidates()).hasSize(fleet.size());
    }

    @Test
    void choosesNewInstanceImmediatelyWhileOthersLeave() {
        List<ServiceInstance> fleet = new ArrayList<>(Fleet.of(SIZE));
        LoadBalancer balancer = balancer("round-robin", fleet);
        fleet.remove(0);
        balancer.update(fleet);
        fleet.add(Fleet.instance("new").build());
        balancer.update(fleet);

        assertThat(balancer.explain(RequestContext.empty()).candidates()).hasSize(SIZE);
    }

    @Test
    void findsChosenInstanceAfterMembershipChanges() {
        List<ServiceInstance> fleet = new ArrayList<>(Fleet.of(SIZE));
        LoadBalancer balancer = balancer("random", fleet);
        ServiceInstance removedInstance = fleet.get(7);
        assertThat(balancer.select(RequestContext.empty(), removedInstance)).isPresent();
        fleet.remove(removedInstance);
        fleet.add(0, Fleet.instance("new").build());
        balancer.update(fleet);

        assertThat(balancer.select(RequestContext.empty(), removedInstance)).isEmpty();
        assertThat(fleet)
                .allMatch(instance -> balancer.select(RequestContext.empty(), instance)
                        .orElseThrow()
                        .instance()
                        .equals(instance));
    }

    @Test
    void avoidsDeadInstancesFromManyThreads() {
        LoadBalancer balancer = balancer("least-request", Fleet.of(SIZE));
        Map<String, Integer> refusals = new ConcurrentHashMap<>();
        IntStream.range(0, 8)
                .mapToObj(thread -> CompletableFuture.runAsync(() -> countRefusals(balancer, 3 * SIZE)
                        .forEach((id, count) -> refusals.merge(id, count, Integer::sum))))
                .toList()
                .forEach(CompletableFuture::join);
        plans.set(0);

        assertThat(refusals).hasSizeGreaterThan(SIZE / 3);
        assertThat(countRefusals(balancer, SIZE).keySet()).doesNotContainAnyElementsOf(refusals.keySet());
    }

    @Test
    void appliesHealthScoresOnlyWithEachTick() {
        LoadBalancer balancer = balancer("least-request", Fleet.of(SIZE));
        plans.set(0);

        for (int call = 0; call < 40 * SIZE; call++) {
            Selection selection = balancer.select(RequestContext.empty());
            selection.complete(selection.instance().id().endsWith("0") ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
        }
        balancer.tick();

        assertThat(plans).hasValue(1);
        assertThat(Balancers.shares(balancer, 10 * SIZE).keySet()).noneMatch(id -> id.endsWith("0"));
    }
}
