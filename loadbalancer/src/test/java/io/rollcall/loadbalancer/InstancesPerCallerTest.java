package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.InstancesPerCaller;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InstancesPerCallerTest {

    @Test
    void callerUsesStableSubset() {
        Set<String> once = subset("caller-1", Fleet.of(50), List.of(), 5);

        assertThat(once).hasSize(5).isEqualTo(subset("caller-1", Fleet.of(50), List.of(), 5));
        assertThat(once).isNotEqualTo(subset("caller-2", Fleet.of(50), List.of(), 5));
    }

    @Test
    void usesAllInstancesIfServiceFitsInSubset() {
        assertThat(subset("caller-1", Fleet.of(4), List.of(), 5)).hasSize(4);
    }

    @Test
    void replacesOnlyRemovedInstanceInSubsets() {
        List<ServiceInstance> fewer = new ArrayList<>(Fleet.of(50));
        ServiceInstance gone = fewer.remove(17);
        for (int caller = 0; caller < 20; caller++) {
            Set<String> before = subset("caller-" + caller, Fleet.of(50), List.of(), 5);
            Set<String> after = subset("caller-" + caller, fewer, List.of(), 5);
            after.removeAll(before);
            assertThat(after).hasSize(before.contains(gone.id()) ? 1 : 0);
        }
    }

    @Test
    void spreadsKnownCallersEvenlyOverInstances() {
        List<ServiceInstance> callers = Fleet.in("caller", 100);
        Map<String, Integer> users = new HashMap<>();
        for (ServiceInstance caller : callers) {
            Set<String> chosen = subset(caller.id(), Fleet.of(30), callers, 6);
            assertThat(chosen).hasSize(6);
            chosen.forEach(id -> users.merge(id, 1, Integer::sum));
        }

        // 100 callers with 6 of 30 instances each give 20 callers per instance. The limit is 5% above that.
        assertThat(users.values()).hasSize(30).allMatch(count -> count <= 21);
    }

    @Test
    void movesFewConnectionsWhenInstanceOrKnownCallerLeaves() {
        List<ServiceInstance> callers = Fleet.in("caller", 200);
        List<ServiceInstance> stayed = callers.subList(1, 200);
        List<ServiceInstance> instances = Fleet.of(100);
        int instanceGone = 0;
        int callerGone = 0;
        for (ServiceInstance caller : stayed) {
            Set<String> before = subset(caller.id(), instances, callers, 10);
            instanceGone += added(before, subset(caller.id(), instances.subList(1, 100), callers, 10));
            callerGone += added(before, subset(caller.id(), instances, stayed, 10));
        }

        // The removed instance had 20 of the 1,990 connections.
        assertThat(instanceGone).isLessThan(100);
        assertThat(callerGone).isLessThan(100);
    }

    private static int added(Set<String> before, Set<String> after) {
        after.removeAll(before);
        return after.size();
    }

    private static Set<String> subset(
            String caller, List<ServiceInstance> fleet, List<ServiceInstance> callers, int size) {
        LoadBalancer balancer = LoadBalancer.builder("user-service")
                .randomness(Randomness.seeded(1))
                .policy(ServicePolicy.builder()
                        .strategy(Strategies.roundRobin())
                        .instancesPerCaller(InstancesPerCaller.of(size, caller))
                        .build())
                .build();
        balancer.setCallers(callers);
        balancer.update(fleet);
        return new HashSet<>(Balancers.shares(balancer, fleet.size()).keySet());
    }
}
