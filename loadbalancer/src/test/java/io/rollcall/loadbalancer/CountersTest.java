package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.Explanation.CandidateStats;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the in-flight counters while many threads make calls and the instance list changes. */
class CountersTest {
    private static final int CALLERS = 4;
    private static final int CALLS = 20_000;
    private static final int OPEN_CALLS = 25;

    @ParameterizedTest
    @ValueSource(strings = {"round-robin", "least-request", "peak-ewma", "maglev"})
    void countsEachCallOnceDuringUpdates(String name) throws Exception {
        List<ServiceInstance> fleet = Fleet.of(8);
        LoadBalancer balancer = Balancers.of(Strategies.named(name), fleet);
        List<Selection> openCalls = callWhileUpdating(balancer, fleet, () -> makeCalls(balancer));
        Map<String, Integer> expectedInFlight = new HashMap<>();
        openCalls.forEach(
                selection -> expectedInFlight.merge(selection.instance().id(), 1, Integer::sum));

        balancer.update(fleet);
        for (CandidateStats candidate : balancer.explain(RequestContext.empty()).candidates()) {
            assertThat(candidate.stats())
                    .endsWith(expectedInFlight.getOrDefault(candidate.instance(), 0) + " in flight");
        }
        openCalls.forEach(Selection::succeeded);
        assertThat(balancer.explain(RequestContext.empty()).candidates())
                .allMatch(candidate -> candidate.stats().endsWith("0 in flight"));
    }

    /** Starts and completes calls, and leaves a few in flight. */
    private static List<Selection> makeCalls(LoadBalancer balancer) {
        List<Selection> openCalls = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            Selection selection = balancer.select(RequestContext.keyed("k" + i % 100));
            if (i % (CALLS / OPEN_CALLS) == 0) {
                openCalls.add(selection);
            } else {
                selection.succeeded();
            }
        }
        return openCalls;
    }

    private static List<Selection> callWhileUpdating(
            LoadBalancer balancer, List<ServiceInstance> fleet, Callable<List<Selection>> caller) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS + 1);
        AtomicBoolean finished = new AtomicBoolean();
        try {
            Future<?> updates = threads.submit(() -> {
                for (int i = 0; !finished.get(); i++) {
                    String build = "b" + i;
                    balancer.update(fleet.stream()
                            .map(instance -> instance.toBuilder()
                                    .metadata("build", build)
                                    .build())
                            .toList());
                }
            });
            List<Selection> openCalls = new ArrayList<>();
            for (Future<List<Selection>> calls : threads.invokeAll(
                    IntStream.range(0, CALLERS).mapToObj(i -> caller).toList())) {
                openCalls.addAll(calls.get());
            }
            finished.set(true);
            updates.get();
            return openCalls;
        } finally {
            finished.set(true);
            threads.shutdownNow();
        }
    }
}
