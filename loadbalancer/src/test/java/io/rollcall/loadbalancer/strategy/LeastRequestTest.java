package io.rollcall.loadbalancer.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeastRequestTest {
    @Test
    void alwaysPicksIdleInstanceOfTwo() {
        LoadBalancer balancer = Balancers.of(Strategies.leastRequest(), Fleet.of(2));
        String busyId = balancer.select(RequestContext.empty()).instance().id();

        for (int i = 0; i < 100; i++) {
            assertThat(balancer.choose().id()).isNotEqualTo(busyId);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, 100})
    void samplesDistinctInstances(int choices) {
        int size = Math.min(choices, 6);
        LoadBalancer balancer = Balancers.of(Strategies.leastRequest(choices), Fleet.of(size));
        Map<String, Long> callCounts =
                countByInstance(Balancers.startCalls(balancer, RequestContext.empty(), size * 10));

        assertThat(callCounts.values())
                .as("as many as there are: always the least busy of all")
                .containsOnly(10L);
    }

    @Test
    void distributesLoadByWeightWhenBusy() {
        List<ServiceInstance> fleet = Fleet.weights(10, 20, 40);
        LoadBalancer balancer = Balancers.of(Strategies.leastRequest(3), fleet);
        Map<String, Long> callCounts = countByInstance(Balancers.startCalls(balancer, RequestContext.empty(), 700));

        assertThat(callCounts.get("i0")).isBetween(95L, 105L);
        assertThat(callCounts.get("i1")).isBetween(195L, 205L);
        assertThat(callCounts.get("i2")).isBetween(395L, 405L);
    }

    @Test
    void keepsLoadEvenAcrossHundredInstances() {
        LoadBalancer balancer = Balancers.of(Strategies.leastRequest(), Fleet.of(100));
        Map<String, Long> callCounts = countByInstance(Balancers.startCalls(balancer, RequestContext.empty(), 1_000));

        assertThat(callCounts.values()).allMatch(calls -> calls >= 6 && calls <= 13);
    }

    private static Map<String, Long> countByInstance(List<Selection> selections) {
        return selections.stream()
                .collect(Collectors.groupingBy(s -> s.instance().id(), Collectors.counting()));
    }
}
