package io.rollcall.loadbalancer;

import static io.rollcall.testing.process.GarbageCollection.awaitCollection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a strategy's state lives exactly as long as its pool. */
class PoolStateTest {
    private final List<WeakReference<Object>> states = new ArrayList<>();
    private final List<ServiceInstance> instances = new ArrayList<>(
            List.of(instance("a1").build(), instance("a2").zone("far").build()));

    private boolean failsToCompile;

    private final Strategy strategy = new Strategy() {
        @Override
        public String name() {
            return "stateful";
        }

        @Override
        public Picker compile(Candidates candidates) {
            if (failsToCompile) {
                throw new IllegalStateException("The table is not loaded.");
            }
            candidates.keep(Object.class, () -> {
                Object state = new Object();
                states.add(new WeakReference<>(state));
                return state;
            });
            return request -> candidates.list().get(0);
        }
    };

    private static ServiceInstance.Builder instance(String id) {
        return Fleet.instance(id).zone("near").metadata("group", id.substring(0, 1));
    }

    private static ServiceInstance instanceOfOtherPool() {
        return instance("b1").metadata("lane", "pr-1").build();
    }

    static List<Named<ServicePolicy.Builder>> policies() {
        Subset group = Subset.metadata("group").sameAs("x-group");
        return List.of(
                named("lanes", ServicePolicy.builder().laneHeader("x-lane")),
                named("shards", ServicePolicy.builder().require(group)),
                named("shards and zones", ServicePolicy.builder().require(group).locality(Locality.ofZone("near"))),
                named("routes", ServicePolicy.builder().route(Route.to(group))));
    }

    @ParameterizedTest
    @MethodSource("policies")
    void keepsStateOfPoolThatAnUpdateDoesNotChange(ServicePolicy.Builder policy) {
        instances.add(instanceOfOtherPool());
        LoadBalancer balancer = Balancers.of(policy.strategy(strategy), instances);
        states.clear();

        instances.add(instance("a3").status(InstanceStatus.STARTING).build());
        balancer.update(instances);
        instances.add(instance("a4").build());
        balancer.update(instances);

        assertThat(states).as("new states").isEmpty();
    }

    @ParameterizedTest
    @MethodSource("policies")
    void keepsStateWhileStrategyFailsToCompile(ServicePolicy.Builder policy) {
        LoadBalancer balancer = Balancers.of(policy.strategy(strategy), instances);
        states.clear();

        failsToCompile = true;
        balancer.update(Fleet.without(instances, "a1"));
        balancer.update(Fleet.without(instances, "a2"));
        failsToCompile = false;
        balancer.update(instances);

        assertThat(states).as("new states").isEmpty();
    }

    @ParameterizedTest
    @MethodSource("policies")
    void keepsStateIfPoolInLocalZoneGrowsAndShrinks(ServicePolicy.Builder policy) {
        List<ServiceInstance> fleet =
                IntStream.range(0, 20).mapToObj(i -> instance("a" + i).build()).toList();
        LoadBalancer balancer = Balancers.of(policy.strategy(strategy), fleet.subList(0, 2));
        states.clear();

        balancer.update(fleet);
        balancer.update(fleet.subList(0, 2));

        assertThat(states).as("new states").isEmpty();
    }

    @ParameterizedTest
    @MethodSource("policies")
    void releasesStateOfDepartedPool(ServicePolicy.Builder policy) {
        LoadBalancer balancer = Balancers.of(policy.strategy(strategy), instances);
        states.clear();
        instances.add(instance("a3").build());
        instances.add(instanceOfOtherPool());
        balancer.update(instances);
        assertThat(states).as("new states").isNotEmpty();

        balancer.update(Fleet.without(instances, "b1"));

        awaitCollection(states);
        Reference.reachabilityFence(balancer);
    }
}
