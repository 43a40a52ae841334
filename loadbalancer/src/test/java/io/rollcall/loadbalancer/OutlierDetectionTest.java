package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutlierDetectionTest {
    private final VirtualTime time = new VirtualTime();
    private final List<String> events = new ArrayList<>();

    @Test
    void lowersShareWithEachFailureAndThenEjects() {
        LoadBalancer balancer = balancer(4, defaults -> {});

        reportOutcomes(balancer, "i0", Outcome.SERVER_ERROR, 1);
        assertThat(Balancers.shares(balancer, 40)).containsEntry("i0", 10);

        reportOutcomes(balancer, "i0", Outcome.SERVER_ERROR, 1);
        assertThat(Balancers.shares(balancer, 1_300).get("i0")).isCloseTo(100, within(2));

        reportOutcomes(balancer, "i0", Outcome.SERVER_ERROR, 2);
        assertThat(Balancers.shares(balancer, 30)).doesNotContainKey("i0").containsEntry("i1", 10);
        assertThat(events)
                .singleElement(STRING)
                .startsWith("ejected i0 for ")
                .endsWith("4 of its last 4 calls failed, against 0% at the other instances");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void doesNotClaimThatOtherInstancesWorkIfAllHaveFailed(int instances) {
        SimulatedService service = new SimulatedService(instances, "round-robin");
        for (int i = 0; i < 20 * instances; i++) {
            service.balancer.select(RequestContext.empty()).complete(Outcome.CONNECTION_REFUSED);
        }

        assertThat(service.healthEvents)
                .filteredOn(event -> event.degraded())
                .isNotEmpty()
                .noneMatch(event -> event.reason().contains("at the other instances"));
    }

    @Test
    void restoresShareAfterSuccesses() {
        LoadBalancer balancer = balancer(4, defaults -> {});
        reportOutcomes(balancer, "i0", Outcome.SERVER_ERROR, 3);

        reportOutcomes(balancer, "i0", Outcome.SUCCESS, 20);
        balancer.tick();

        assertThat(Balancers.shares(balancer, 40)).containsEntry("i0", 10);
    }

    @Test
    void recoversQuicklyAfterFirstSuccessFollowingAnOutage() {
        LoadBalancer balancer = balancer(4, defaults -> {});
        reportOutcomes(balancer, "i0", Outcome.TIMEOUT, 2);
        advanceAndTick(balancer, Duration.ofSeconds(45));

        reportOutcomes(balancer, "i0", Outcome.SUCCESS, 4);
        balancer.tick();

        assertThat(Balancers.shares(balancer, 40)).containsEntry("i0", 10);
    }

    @Test
    void ejectsAfterTwoTimeoutsHoweverFarApart() {
        LoadBalancer balancer = balancer(4, defaults -> {});

        reportOutcomes(balancer, "i0", Outcome.TIMEOUT, 1);
        advanceAndTick(balancer, Duration.ofMinutes(10));
        reportOutcomes(balancer, "i0", Outcome.TIMEOUT, 1);

        assertThat(Balancers.shares(balancer, 30)).doesNotContainKey("i0");
    }

    @Test
    void countsConcurrentFailuresOnce() {
        LoadBalancer balancer = balancer(4, defaults -> {});

        Balancers.startCalls(balancer, RequestContext.empty(), 200).stream()
                .filter(call -> call.instance().id().equals("i0"))
                .forEach(call -> call.complete(Outcome.SERVER_ERROR));

        assertThat(events).isEmpty();
    }

    @Test
    void ejectsAfterTwoConnectionFailures() {
        LoadBalancer balancer = balancer(4, defaults -> {});

        reportOutcomes(balancer, "i0", Outcome.CONNECTION_ERROR, 2);

        assertThat(Balancers.shares(balancer, 30)).doesNotContainKey("i0");
    }

    @Test
    void ignoresCallsThatAreCancelledImmediately() {
        LoadBalancer balancer = balancer(4, defaults -> {});

        reportOutcomes(balancer, "i0", Outcome.CANCELLED, 100);

        assertThat(Balancers.shares(balancer, 40)).containsEntry("i0", 10);
    }

    @ParameterizedTest(name = "a tick every {0} ms")
    @ValueSource(ints = {100, 1_000, 20_000})
    void decaysWithTimeAndNotWithTicks(int millis) {
        LoadBalancer balancer = balancer(4, defaults -> {});
        reportOutcomes(balancer, "i0", Outcome.CONNECTION_ERROR, 2);

        for (int elapsedMillis = 0; elapsedMillis < 40_000; elapsedMillis += millis) {
            advanceAndTick(balancer, Duration.ofMillis(millis));
        }
        assertThat(events).hasSize(1);

        advanceAndTick(balancer, Duration.ofSeconds(2));
        assertThat(events).last().isEqualTo("returned i0");
    }

    @Test
    void ejectsAllInstancesButTheBest() {
        LoadBalancer balancer = balancer(4, defaults -> {});

        for (String id : List.of("i0", "i1", "i2")) {
            reportUntilEjected(balancer, id);
        }
        assertThat(Balancers.shares(balancer, 40)).containsOnlyKeys("i3");

        reportOutcomes(balancer, "i3", Outcome.SERVER_ERROR, 4);
        balancer.tick();
        assertThat(Balancers.shares(balancer, 400)).hasSize(4);
    }

    @Test
    void keepsSmallShareForFailingInstancesBeyondMaxEjected() {
        LoadBalancer balancer = balancer(4, detection -> detection.maxEjected(0.25));

        reportUntilEjected(balancer, "i0");
        reportUntilEjected(balancer, "i1");

        Map<String, Integer> shares = Balancers.shares(balancer, 2_000);
        assertThat(shares).containsOnlyKeys("i1", "i2", "i3");
        assertThat(shares.get("i1")).isLessThan(20);
    }

    @Test
    void neverEjectsOnlyInstance() {
        LoadBalancer balancer = balancer(1, defaults -> {});

        reportOutcomes(balancer, "i0", Outcome.SERVER_ERROR, 50);

        assertThat(balancer.choose().id()).isEqualTo("i0");
        assertThat(events).isEmpty();
    }

    @Test
    void explainsEjection() {
        LoadBalancer balancer = balancer(2, defaults -> {});

        reportOutcomes(balancer, "i1", Outcome.CONNECTION_ERROR, 2);
        advanceAndTick(balancer, Duration.ofSeconds(18));

        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains(
                        "left out: i1 ejected for 23 s (2 of its last 2 calls failed, against 0% at the other instances)");
    }

    /**
     * Fault: Ejections remain after the policy changes, slow responses count as connection failures, or a host is
     * penalized because one of its two addresses is dead (gRFC A50, envoy#41985, nighthawk#613).
     */
    @Test
    void endsEjectionsWhenOutlierDetectionIsDisabled() {
        LoadBalancer balancer = balancer(4, defaults -> {});
        reportOutcomes(balancer, "i0", Outcome.SERVER_ERROR, 4);

        balancer.setPolicy(balancer.policy().toBuilder()
                .outlierDetection(OutlierDetection.disabled())
                .build());

        assertThat(Balancers.shares(balancer, 40)).containsEntry("i0", 10);
        assertThat(events).last().isEqualTo("returned i0");
    }

    @Test
    void shortensEjectionsWhenPolicyChanges() {
        LoadBalancer balancer = balancer(4, defaults -> {});
        reportOutcomes(balancer, "i0", Outcome.SERVER_ERROR, 4);

        balancer.setPolicy(balancer.policy().toBuilder()
                .outlierDetection(detection -> detection.maxEjection(Duration.ofSeconds(10)))
                .build());
        assertThat(Balancers.shares(balancer, 30)).doesNotContainKey("i0");

        advanceAndTick(balancer, Duration.ofSeconds(10));
        assertThat(events).last().isEqualTo("returned i0");
    }

    @Test
    void restoresInstancesWhenMaxEjectedIsLowered() {
        LoadBalancer balancer = balancer(10, defaults -> {});
        reportUntilEjected(balancer, "i0");
        reportUntilEjected(balancer, "i1");

        balancer.setPolicy(balancer.policy().toBuilder()
                .outlierDetection(detection -> detection.maxEjected(0.1))
                .build());

        assertThat(events).filteredOn(event -> event.startsWith("returned")).hasSize(1);
    }

    @Test
    void keepsManualEjectionWhenOutlierDetectionIsDisabled() {
        LoadBalancer balancer = balancer(4, defaults -> {});
        Selection selection = balancer.select(RequestContext.empty());
        String id = selection.instance().id();
        selection.eject("its circuit breaker opened");
        selection.complete(Outcome.CANCELLED);

        balancer.setPolicy(balancer.policy().toBuilder()
                .outlierDetection(OutlierDetection.disabled())
                .build());

        assertThat(Balancers.shares(balancer, 30)).hasSize(3).doesNotContainKey(id);
    }

    @Test
    void explainsEjectionsIfAllInstancesAreEjected() {
        LoadBalancer balancer = balancer(5, defaults -> {});
        for (ServiceInstance instance : balancer.snapshot().instances()) {
            Selection selection =
                    balancer.select(RequestContext.empty(), instance).orElseThrow();
            selection.eject("its circuit breaker opened");
            selection.complete(Outcome.CANCELLED);
        }

        assertThat(balancer.explain(RequestContext.empty()).stages())
                .extracting(Explanation.Stage::name)
                .endsWith(
                        "panic: all instances that the route allows are ejected, so they are used anyway",
                        "i0 ejected for 30 s (its circuit breaker opened)",
                        "i1 ejected for 30 s (its circuit breaker opened)",
                        "i2 ejected for 30 s (its circuit breaker opened)",
                        "2 more instances are ejected");
    }

    @Test
    void stopsSelectingInstanceBeforeReportingItsEjection() {
        Map<String, Set<String>> chosenIdsByEvent = new LinkedHashMap<>();
        List<LoadBalancer> balancer = new ArrayList<>();
        balancer.add(balancer(4, ServicePolicy.defaults(), new LoadBalancerListener() {
            @Override
            public void onInstanceEjected(InstanceEjectedEvent event) {
                chosenIdsByEvent.put("ejected", chooseOnAnotherThread(balancer.get(0)));
            }

            @Override
            public void onInstanceReturned(InstanceReturnedEvent event) {
                chosenIdsByEvent.put("returned", chooseOnAnotherThread(balancer.get(0)));
            }
        }));

        reportOutcomes(balancer.get(0), "i0", Outcome.CONNECTION_ERROR, 2);
        advanceAndTick(balancer.get(0), Duration.ofSeconds(75));

        assertThat(chosenIdsByEvent)
                .containsExactly(
                        entry("ejected", Set.of("i1", "i2", "i3")), entry("returned", Set.of("i0", "i1", "i2", "i3")));
    }

    /** Returns the instances that other threads call while this thread notifies a listener. */
    private static Set<String> chooseOnAnotherThread(LoadBalancer balancer) {
        return CompletableFuture.supplyAsync(
                        () -> Balancers.shares(balancer, 400).keySet())
                .join();
    }

    private LoadBalancer balancer(int instances, Consumer<OutlierDetection.Builder> detection) {
        return balancer(
                instances,
                ServicePolicy.builder()
                        .strategy(Strategies.roundRobin())
                        .outlierDetection(detection)
                        .build());
    }

    private LoadBalancer balancer(int instances, ServicePolicy policy) {
        return balancer(instances, policy, new RecordingListener());
    }

    private LoadBalancer balancer(int instances, ServicePolicy policy, LoadBalancerListener listener) {
        LoadBalancer balancer = LoadBalancer.builder("user-service")
                .policy(policy)
                .clock(time)
                .randomness(Randomness.seeded(1))
                .listener(listener)
                .build();
        balancer.update(Fleet.of(instances));
        return balancer;
    }

    private void advanceAndTick(LoadBalancer balancer, Duration duration) {
        time.advance(duration);
        balancer.tick();
    }

    private void reportUntilEjected(LoadBalancer balancer, String id) {
        for (int i = 0; i < 20 && events.stream().noneMatch(event -> event.startsWith("ejected " + id)); i++) {
            reportOutcomes(balancer, id, Outcome.SERVER_ERROR, 1);
            reportOutcomes(balancer, "i3", Outcome.SUCCESS, 20);
        }
    }

    private static void reportOutcomes(LoadBalancer balancer, String id, Outcome outcome, int times) {
        ServiceInstance instance = balancer.snapshot().instances().stream()
                .filter(candidate -> candidate.id().equals(id))
                .findFirst()
                .orElseThrow();
        for (int i = 0; i < times; i++) {
            balancer.select(RequestContext.empty(), instance).orElseThrow().complete(outcome);
        }
    }

    private final class RecordingListener implements LoadBalancerListener {
        @Override
        public void onInstanceReturned(InstanceReturnedEvent event) {
            events.add("returned " + event.instance().id());
        }

        @Override
        public void onInstanceEjected(InstanceEjectedEvent event) {
            events.add("ejected " + event.instance().id() + " for "
                    + event.duration().toMillis() + " ms: " + event.reason());
        }
    }
}
