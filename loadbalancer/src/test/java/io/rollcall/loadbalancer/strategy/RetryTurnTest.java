package io.rollcall.loadbalancer.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that retries do not advance the rotation of first attempts. */
class RetryTurnTest {
    static List<Strategy> strategies() {
        return List.of(Strategies.roundRobin(), Strategies.smoothWeightedRoundRobin(), new CustomRoundRobin());
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void retryDoesNotAdvanceRotation(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, Fleet.of(2));

        assertThat(countFirstAttempts(balancer, 40)).containsOnly(Map.entry("i0", 20), Map.entry("i1", 20));
    }

    @Test
    void retryDoesNotAdvanceSplit() {
        Route split = Route.split().add(50, Subset.env("1")).add(50, Subset.env("2"));
        List<ServiceInstance> fleet = IntStream.range(0, 4)
                .mapToObj(i -> Fleet.instance("i" + i).env(i < 2 ? "1" : "2").build())
                .toList();
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder().strategy(Strategies.roundRobin()).route(split), fleet);

        assertThat(countFirstAttempts(balancer, 40).values()).containsOnly(10).hasSize(4);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void spreadsRetriesOverOtherInstances(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, Fleet.of(5));
        Map<String, Integer> retryCounts = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            Selection first = balancer.select(RequestContext.empty());
            Selection second = first.next().orElseThrow();
            if (first.instance().id().equals("i0")) {
                retryCounts.merge(second.instance().id(), 1, Integer::sum);
            }
            first.complete(Outcome.CANCELLED);
            second.complete(Outcome.CANCELLED);
        }

        assertThat(retryCounts).hasSize(4);
        assertThat(retryCounts.values()).allMatch(count -> count > 20);
    }

    /** Counts the first attempts per instance when every call to {@code i0} is retried on another instance. */
    private static Map<String, Integer> countFirstAttempts(LoadBalancer balancer, int calls) {
        Map<String, Integer> counts = new HashMap<>();
        for (int i = 0; i < calls; i++) {
            Selection first = balancer.select(RequestContext.empty());
            counts.merge(first.instance().id(), 1, Integer::sum);
            if (first.instance().id().equals("i0")) {
                first.next().orElseThrow().complete(Outcome.SUCCESS);
            }
            first.complete(Outcome.CANCELLED);
        }
        return counts;
    }

    /** A custom rotating strategy, as an application would write it. */
    private static final class CustomRoundRobin implements Strategy {
        @Override
        public String name() {
            return "own-turns";
        }

        @Override
        public Picker compile(Candidates candidates) {
            AtomicInteger turn = new AtomicInteger();
            return request -> candidates.list().get(turn.getAndIncrement() % candidates.size());
        }
    }
}
