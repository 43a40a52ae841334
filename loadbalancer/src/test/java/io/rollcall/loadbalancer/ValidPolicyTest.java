package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.Seeds;
import io.rollcall.loadbalancer.policy.InstancesPerCaller;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that every valid policy compiles with any weights, and that a failing strategy loses no update. */
class ValidPolicyTest {
    private static final double[] MIN_SHARES = {0, 0, Double.MIN_VALUE, 1e-300, 1e-12, 1e-4, 0.05, 0.1, 1};
    private static final double[] AGGRESSIONS = {1e-3, 0.5, 1, 2, 1e6, Double.MAX_VALUE};
    private static final String[] ZONES = {"a", "b", "c"};

    private final VirtualTime time = new VirtualTime();

    /** Returns all strategies except the example strategy, which always picks the same instance. */
    static List<String> strategies() {
        return Strategies.names().stream()
                .filter(name -> !name.equals("newest"))
                .toList();
    }

    /**
     * Fault: A weight of 0 causes a division by zero, or causes the update to be dropped (istio#59666, envoy#19526).
     */
    @Seeds(400)
    @Tag("extended")
    void compilesEveryValidPolicy(Seeds.Generator generator) {
        List<String> names = List.copyOf(Strategies.names());
        ServicePolicy.Builder policy = ServicePolicy.builder()
                .strategy(names.get(generator.between(0, names.size() - 1)))
                .slowStart(SlowStart.builder()
                        .window(Duration.ofSeconds(generator.between(0, 3) * 10L))
                        .aggression(AGGRESSIONS[generator.between(0, AGGRESSIONS.length - 1)])
                        .minShare(MIN_SHARES[generator.between(0, MIN_SHARES.length - 1)])
                        .build());
        if (generator.nextBoolean()) {
            policy.locality(Locality.builder()
                    .zone(ZONES[generator.between(0, 2)])
                    .minInstances(generator.between(0, 6))
                    .build());
        }
        if (generator.nextBoolean()) {
            policy.instancesPerCaller(InstancesPerCaller.of(generator.between(1, 4), "me"));
        }
        LoadBalancer balancer = balancer(policy.build());
        for (int update = 0; update < 6; update++) {
            List<ServiceInstance> fleet = randomFleet(generator);
            balancer.update(fleet);
            if (generator.nextBoolean()) {
                balancer.setCallers(randomFleet(generator));
            }
            time.advance(Duration.ofMillis(generator.between(0, 15_000)));
            balancer.tick();
            Set<String> ids = fleet.stream().map(ServiceInstance::id).collect(Collectors.toSet());
            boolean hasPositiveWeight = fleet.stream().anyMatch(instance -> instance.weight() > 0);
            for (int i = 0; hasPositiveWeight && i < 20; i++) {
                assertThat(balancer.choose(RequestContext.keyed("k" + i)).id()).isIn(ids);
            }
            assertThat(balancer.explain(RequestContext.empty()).toString()).doesNotContain("failed to compile");
        }
    }

    private static List<ServiceInstance> randomFleet(Seeds.Generator generator) {
        return IntStream.range(0, generator.between(0, 8))
                .mapToObj(i -> {
                    ServiceInstance.Builder instance = Fleet.instance("i" + generator.between(0, 100) + "-" + i)
                            .weight(generator.nextBoolean() ? generator.between(0, 3) : generator.between(1, 10_000));
                    return generator.nextBoolean()
                            ? instance.zone(ZONES[generator.between(0, 2)]).build()
                            : instance.build();
                })
                .toList();
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void selectsOnlyInstanceDespiteZeroSlowStartShare(String strategy) {
        LoadBalancer balancer = balancer(policyWithZeroMinShare(strategy));
        balancer.update(List.of(Fleet.instance("old").build()));

        balancer.update(List.of(Fleet.instance("new").build()));

        assertThat(Balancers.shares(balancer, 100)).isEqualTo(Map.of("new", 100));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void startsNewInstanceAtZeroShareIfOthersExist(String strategy) {
        LoadBalancer balancer = balancer(policyWithZeroMinShare(strategy));
        balancer.update(List.of(Fleet.instance("old").build()));

        balancer.update(
                List.of(Fleet.instance("old").build(), Fleet.instance("new").build()));
        assertThat(shares(balancer)).isEqualTo(Map.of("old", 400));
        assertThat(balancer.explain(RequestContext.empty()).toString()).contains("left out: new has just started");

        time.advance(Duration.ofSeconds(30));
        balancer.tick();
        assertThat(shares(balancer)).hasSize(2);
    }

    @Test
    void fallsBackToRandomIfStrategyFails() {
        LoadBalancer balancer =
                balancer(ServicePolicy.builder().strategy(new FailingStrategy()).build());
        balancer.update(
                List.of(Fleet.instance("gone").build(), Fleet.instance("old").build()));

        balancer.update(
                List.of(Fleet.instance("old").build(), Fleet.instance("new").build()));

        assertThat(shares(balancer)).containsOnlyKeys("old", "new");
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("strategy failing failed to compile: java.lang.ArithmeticException: / by zero;"
                        + " picked at random instead");
    }

    private static ServicePolicy policyWithZeroMinShare(String strategy) {
        return ServicePolicy.builder()
                .strategy(strategy)
                .slowStart(s -> s.window(Duration.ofSeconds(30)).minShare(0))
                .build();
    }

    private static Map<String, Integer> shares(LoadBalancer balancer) {
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            ids.add(balancer.choose(RequestContext.keyed("k" + i)).id());
        }
        return ids.stream().collect(Collectors.toMap(id -> id, id -> 1, Integer::sum));
    }

    private LoadBalancer balancer(ServicePolicy policy) {
        return LoadBalancer.builder(Fleet.SERVICE)
                .policy(policy)
                .clock(time)
                .randomness(Randomness.seeded(1))
                .build();
    }

    /** A strategy that fails to compile. */
    private static final class FailingStrategy implements Strategy {
        @Override
        public String name() {
            return "failing";
        }

        @Override
        public Picker compile(Candidates candidates) {
            throw new ArithmeticException("/ by zero");
        }
    }
}
