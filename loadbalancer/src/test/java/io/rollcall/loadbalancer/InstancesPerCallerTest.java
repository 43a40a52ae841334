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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InstancesPerCallerTest {

    @Test
    void callerUsesStableSubset() {
        Set<String> firstSubset = subset("caller-1", Fleet.of(50), List.of(), 5);

        assertThat(firstSubset).hasSize(5).isEqualTo(subset("caller-1", Fleet.of(50), List.of(), 5));
        assertThat(firstSubset).isNotEqualTo(subset("caller-2", Fleet.of(50), List.of(), 5));
    }

    @Test
    void usesAllInstancesIfServiceFitsInSubset() {
        assertThat(subset("caller-1", Fleet.of(4), List.of(), 5)).hasSize(4);
    }

    @Test
    void replacesOnlyRemovedInstanceInSubsets() {
        List<ServiceInstance> remainingInstances = new ArrayList<>(Fleet.of(50));
        ServiceInstance removedInstance = remainingInstances.remove(17);
        for (int caller = 0; caller < 20; caller++) {
            Set<String> oldSubset = subset("caller-" + caller, Fleet.of(50), List.of(), 5);
            Set<String> newSubset = subset("caller-" + caller, remainingInstances, List.of(), 5);
            newSubset.removeAll(oldSubset);
            assertThat(newSubset).hasSize(oldSubset.contains(removedInstance.id()) ? 1 : 0);
        }
    }

    @Test
    void spreadsKnownCallersEvenlyOverInstances() {
        List<ServiceInstance> callers = Fleet.inZone("caller", 100);
        Map<String, Integer> callersByInstance = new HashMap<>();
        for (ServiceInstance caller : callers) {
            Set<String> subset = subset(caller.id(), Fleet.of(30), callers, 6);
            assertThat(subset).hasSize(6);
            subset.forEach(id -> callersByInstance.merge(id, 1, Integer::sum));
        }

        // 100 callers with 6 of 30 instances each give 20 callers per instance. The limit is 5% above that.
        assertThat(callersByInstance.values()).hasSize(30).allMatch(count -> count <= 21);
    }

    @Test
    @Tag("extended")
    void movesFewConnectionsWhenInstanceOrKnownCallerLeaves() {
        List<ServiceInstance> callers = Fleet.inZone("caller", 200);
        List<ServiceInstance> remainingCallers = callers.subList(1, 200);
        List<ServiceInstance> instances = Fleet.of(100);
        int instanceRemovalMoves = 0;
        int callerRemovalMoves = 0;
        for (ServiceInstance caller : remainingCallers) {
            Set<String> oldSubset = subset(caller.id(), instances, callers, 10);
            instanceRemovalMoves += countAdded(oldSubset, subset(caller.id(), instances.subList(1, 100), callers, 10));
            callerRemovalMoves += countAdded(oldSubset, subset(caller.id(), instances, remainingCallers, 10));
        }

        // The removed instance had 20 of the 1,990 connections.
        assertThat(instanceRemovalMoves).isLessThan(100);
        assertThat(callerRemovalMoves).isLessThan(100);
    }

    private static int countAdded(Set<String> oldSubset, Set<String> newSubset) {
        newSubset.removeAll(oldSubset);
        return newSubset.size();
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
