package io.rollcall.loadbalancer;

import static io.rollcall.loadbalancer.route.Subset.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances that refuse connections, or cannot be connected to for another reason. */
class UnreachableInstancesTest {
    private static final Duration FIRST_PROBE_DELAY = Duration.ofSeconds(1);

    private final VirtualTime time = new VirtualTime();
    private final List<String> events = new ArrayList<>();
    private final Set<String> deadIds = new HashSet<>();
    private final List<String> probedIds = new ArrayList<>();
    private final Map<String, Integer> refusals = new TreeMap<>();

    static Stream<Arguments> strategiesAndDeadCounts() {
        return Strategies.names().stream()
                .flatMap(strategy -> Stream.of(1, 5, 9).map(deadCount -> Arguments.of(strategy, deadCount)));
    }

    @ParameterizedTest(name = "{0}, {1} of 10")
    @MethodSource("strategiesAndDeadCounts")
    void skipsInstanceAfterOneRefusedConnection(String strategy, int count) {
        LoadBalancer balancer = balancer(10, ServicePolicy.builder().strategy(strategy));
        killInstances(count);

        assertThat(countSuccessfulCalls(balancer, 1_000)).isEqualTo(1_000);

        assertThat(refusals).hasSizeLessThanOrEqualTo(count);
        assertThat(refusals.values()).containsOnly(1);
    }

    @Test
    void usesAllInstancesIfAllRefuseConnections() {
        LoadBalancer balancer = balancer(4, roundRobin());
        killInstances(4);
        assertThat(countSuccessfulCalls(balancer, 10)).isZero();

        assertThat(Balancers.shares(balancer, 40)).hasSize(4).containsEntry("i0", 10);
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("no instance is reachable, so all instances are used");
    }

    @Test
    void restoresAllInstancesWhenNetworkRecovers() {
        LoadBalancer balancer = balancer(4, roundRobin());
        killInstances(4);
        assertThat(countSuccessfulCalls(balancer, 10)).isZero();

        deadIds.clear();
        advanceAndTick(balancer, FIRST_PROBE_DELAY);

        assertThat(Balancers.shares(balancer, 40)).hasSize(4);
        assertThat(balancer.explain(RequestContext.empty()).toString()).doesNotContain("reached");
        assertThat(events).contains("returned i0", "returned i1", "returned i2", "returned i3");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 150})
    void restoresAllInstancesAsSoonAsOneIsReachable(int instances) {
        LoadBalancer balancer = balancer(instances, roundRobin());
        killInstances(instances);
        countSuccessfulCalls(balancer, 1);

        deadIds.remove("i0");
        advanceAndTick(balancer, FIRST_PROBE_DELAY);
        balancer.tick();

        assertThat(Balancers.shares(balancer, 10 * instances)).hasSize(instances);
    }

    @Test
    void probesFirstWithinOneSecondAndThenWithinFiveSeconds() {
        LoadBalancer balancer = balancer(4, roundRobin());
        killInstances(1);
        countSuccessfulCalls(balancer, 4);

        advanceAndTick(balancer, Duration.ofMillis(490));
        assertThat(probedIds).isEmpty();
        advanceAndTick(balancer, Duration.ofMillis(510));
        assertThat(probedIds).hasSize(1);

        for (int probes = 2; probes < 10; probes++) {
            advanceAndTick(balancer, Duration.ofSeconds(5));
            assertThat(probedIds).hasSize(probes);
        }
    }

    @Test
    void restoresInstanceWhenProbeConnects() {
        LoadBalancer balancer = balancer(4, roundRobin());
        killInstances(2);
        countSuccessfulCalls(balancer, 10);

        for (int second = 0; second < 60; second++) {
            advanceAndTick(balancer, FIRST_PROBE_DELAY);
            countSuccessfulCalls(balancer, 10);
        }
        assertThat(refusals).containsOnly(Map.entry("i0", 1), Map.entry("i1", 1));
        assertThat(probedIds.stream().filter("i0"::equals).count()).isBetween(10L, 30L);

        deadIds.remove("i0");
        advanceAndTick(balancer, Duration.ofSeconds(5));
        assertThat(Balancers.shares(balancer, 30)).containsOnlyKeys("i0", "i2", "i3");
        assertThat(events).last().isEqualTo("returned i0");
    }

    @Test
    void resetsStateOfRestoredInstance() {
        LoadBalancer balancer = balancer(2, ServicePolicy.builder().strategy("peak-ewma"));
        killInstances(1);
        countSuccessfulCalls(balancer, 100);

        deadIds.clear();
        advanceAndTick(balancer, FIRST_PROBE_DELAY);

        countSuccessfulCalls(balancer, 100);
        assertThat(balancer.explain(RequestContext.empty()).toString()).doesNotContain("cost 5000");
        assertThat(Balancers.shares(balancer, 100).get("i0")).isBetween(30, 70);
    }

    @Test
    void appliesEjectionLimitOnlyToReachableInstances() {
        LoadBalancer balancer = balancer(10, roundRobin());
        killInstances(5);
        countSuccessfulCalls(balancer, 20);

        for (int failures = 0; failures < 5; ) {
            Selection selection = balancer.select(RequestContext.empty());
            boolean failing = selection.instance().id().equals("i9");
            selection.complete(failing ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
            failures += failing ? 1 : 0;
        }

        assertThat(Balancers.shares(balancer, 40)).containsOnlyKeys("i5", "i6", "i7", "i8");
    }

    @Test
    void prefersEjectedInstanceToUnreachableInstances() {
        LoadBalancer balancer = balancer(3, roundRobin());
        balancer.select(RequestContext.empty(), Fleet.of(3).get(2))
                .orElseThrow()
                .eject("it fails");

        killInstances(2);

        assertThat(countSuccessfulCalls(balancer, 10)).isEqualTo(10);
        assertThat(Balancers.shares(balancer, 10)).containsOnlyKeys("i2");
    }

    @Test
    void prefersDrainingInstanceToUnreachableInstances() {
        LoadBalancer balancer = balancer(2, roundRobin());
        List<ServiceInstance> fleet = new ArrayList<>(Fleet.of(2));
        fleet.add(Fleet.instance("old").status(InstanceStatus.DRAINING).build());
        balancer.update(fleet);
        killInstances(2);

        countSuccessfulCalls(balancer, 2);

        assertThat(Balancers.shares(balancer, 10)).containsOnlyKeys("old");
    }

    @Test
    void usesFallbackIfDestinationRefusesConnections() {
        LoadBalancer balancer =
                balancer(0, roundRobin().route(Route.to(version("2.x")).orElse(version("1.x"))));
        balancer.update(List.of(
                Fleet.instance("i0").version("2.0.0").build(),
                Fleet.instance("v1").version("1.0.0").build()));
        killInstances(1);

        assertThat(countSuccessfulCalls(balancer, 10)).isEqualTo(10);
        assertThat(refusals).containsOnly(Map.entry("i0", 1));
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("route 1 → version 2.x: no usable instance (i0 not reachable (connection refused))");
    }

    @Test
    void keepsUnreachableInstanceWithoutOutlierDetection() {
        LoadBalancer balancer = balancer(4, roundRobin().outlierDetection(OutlierDetection.disabled()));
        killInstances(3);

        assertThat(countSuccessfulCalls(balancer, 40)).isEqualTo(40);
        assertThat(Balancers.shares(balancer, 40)).hasSize(4);
    }

    @Test
    void restoresInstanceWhenOutlierDetectionIsDisabled() {
        LoadBalancer balancer = balancer(4, roundRobin());
        killInstances(1);
        countSuccessfulCalls(balancer, 10);

        balancer.setPolicy(
                roundRobin().outlierDetection(OutlierDetection.disabled()).build());

        assertThat(Balancers.shares(balancer, 40)).hasSize(4);
    }

    private static ServicePolicy.Builder roundRobin() {
        return ServicePolicy.builder().strategy(Strategies.roundRobin());
    }

    private LoadBalancer balancer(int instances, ServicePolicy.Builder policy) {
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .policy(policy.build())
                .clock(time)
                .randomness(Randomness.seeded(1))
                .listener(new RecordingListener())
                .probe(this::probeInstance)
                .build();
        balancer.update(Fleet.of(instances));
        return balancer;
    }

    private CompletableFuture<Boolean> probeInstance(ServiceInstance instance) {
        probedIds.add(instance.id());
        return CompletableFuture.completedFuture(!deadIds.contains(instance.id()));
    }

    private void killInstances(int count) {
        Fleet.of(count).forEach(instance -> deadIds.add(instance.id()));
    }

    private void advanceAndTick(LoadBalancer balancer, Duration duration) {
        time.advance(duration);
        balancer.tick();
    }

    /** Makes calls that try one instance after another until a connection succeeds. */
    private int countSuccessfulCalls(LoadBalancer balancer, int calls) {
        int successes = 0;
        for (int call = 0; call < calls; call++) {
            Optional<Selection> attempt = Optional.of(balancer.select(RequestContext.keyed("k" + call)));
            while (attempt.isPresent()
                    && deadIds.contains(attempt.get().instance().id())) {
                refusals.merge(attempt.get().instance().id(), 1, Integer::sum);
                attempt.get().complete(Outcome.CONNECTION_REFUSED);
                attempt = attempt.get().next();
            }
            time.advance(Duration.ofMillis(1));
            attempt.ifPresent(Selection::succeeded);
            successes += attempt.isPresent() ? 1 : 0;
        }
        return successes;
    }

    private final class RecordingListener implements LoadBalancerListener {
        @Override
        public void onInstanceEjected(InstanceEjectedEvent event) {
            events.add("ejected " + event.instance().id() + ": " + event.reason());
        }

        @Override
        public void onInstanceReturned(InstanceReturnedEvent event) {
            events.add("returned " + event.instance().id());
        }
    }
}
