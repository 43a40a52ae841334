package io.rollcall.loadbalancer;

import static io.rollcall.loadbalancer.route.Subset.metadata;
import static io.rollcall.loadbalancer.route.Subset.version;
import static io.rollcall.loadbalancer.route.Subset.zone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.event.PanicEvent;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests calls whose route destination or preferred zone does not respond. */
class DeadDestinationTest {
    private static final ServiceInstance V2 =
            Fleet.instance("v2").version("2.0.0").build();
    private static final List<ServiceInstance> V1_INSTANCES = IntStream.range(0, 3)
            .mapToObj(i -> Fleet.instance("v1-" + i).version("1.0.0").build())
            .toList();
    private static final List<ServiceInstance> BOTH_VERSIONS = append(V1_INSTANCES, V2);

    private final List<PanicEvent> panics = new ArrayList<>();
    private final Map<String, Integer> attempts = new HashMap<>();

    /**
     * Fault: Calls keep going to a dead destination or a dead preferred zone, although a fallback is healthy
     * (envoy#34798, istio#46240, spring-cloud-netflix#2189).
     */
    @Test
    void usesFallbackIfDestinationIsDead() {
        LoadBalancer balancer = balancer(Route.to(version("2.x")).orElse(version("1.x")), BOTH_VERSIONS);

        assertThat(countSuccessfulCalls(balancer, Set.of("v2"), 100)).isEqualTo(100);
        assertThat(attempts.get("v2")).isEqualTo(2);
        assertThat(panics).isEmpty();
    }

    @Test
    void usesFallbackWithoutRetryAfterEjection() {
        LoadBalancer balancer = balancer(Route.to(version("2.x")).orElse(version("1.x")), BOTH_VERSIONS);

        assertThat(countSuccessfulCalls(balancer, Set.of("v2"), 100, 1, i -> RequestContext.empty()))
                .isEqualTo(98);
    }

    @Test
    void usesEjectedInstanceIfStrictRouteGivesTheHealthyOnesWeightZero() {
        LoadBalancer balancer = balancer(Route.to(version("2.x")), BOTH_VERSIONS);
        balancer.setPolicy(balancer.policy().toBuilder()
                .route(Route.to(version("3.x")).add(0, version("1.x")).strict())
                .build());

        balancer.select(RequestContext.empty()).eject("broken");

        assertThat(balancer.choose()).isEqualTo(V2);
    }

    @Test
    void movesShareOfDeadSplitDestinationToLiveDestination() {
        ServiceInstance v1 = V1_INSTANCES.get(0);
        LoadBalancer balancer =
                balancer(Route.split().add(10, version("2.x")).add(90, version("1.x")), List.of(v1, V2));

        assertThat(countSuccessfulCalls(balancer, Set.of(v1.id()), 100)).isEqualTo(100);
    }

    @Test
    void movesStickyUsersOfDeadDestination() {
        Route stickyRoute =
                Route.split().add(50, version("1.x")).add(50, version("2.x")).stickyBy("user-id");
        LoadBalancer balancer = balancer(stickyRoute, List.of(V1_INSTANCES.get(0), V2));

        assertThat(countSuccessfulCalls(balancer, Set.of("v2"), 100, 3, DeadDestinationTest::user))
                .isEqualTo(100);
    }

    @Test
    void movesOnlyUsersOfDeadDestination() {
        Route stickyRoute = Route.split()
                .add(30, version("1.x"))
                .add(30, version("2.x"))
                .add(40, version("3.x"))
                .stickyBy("user-id");
        List<ServiceInstance> fleet = List.of(
                V1_INSTANCES.get(0), V2, Fleet.instance("v3").version("3.0.0").build());
        LoadBalancer balancer = balancer(stickyRoute, fleet);
        List<String> oldOwners = chooseForEachUser(balancer);

        eject(balancer, "v2");
        List<String> newOwners = chooseForEachUser(balancer);

        assertThat(IntStream.range(0, oldOwners.size())
                        .filter(i -> !oldOwners.get(i).equals("v2")))
                .allMatch(i -> newOwners.get(i).equals(oldOwners.get(i)));
        assertThat(IntStream.range(0, oldOwners.size())
                        .filter(i -> oldOwners.get(i).equals("v2"))
                        .mapToObj(newOwners::get))
                .contains("v1-0", "v3")
                .doesNotContain("v2");
    }

    @Test
    void retriesOnFallback() {
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder()
                        .strategy(Strategies.roundRobin())
                        .outlierDetection(OutlierDetection.disabled())
                        .route(Route.to(version("2.x")).orElse(version("1.x"))),
                BOTH_VERSIONS);

        assertThat(countSuccessfulCalls(balancer, Set.of("v2"), 20)).isEqualTo(20);
        assertThat(attempts.get("v2")).isEqualTo(20);
    }

    @Test
    void retriesOnNextRouteAndThenOnAnyInstance() {
        List<ServiceInstance> fleet = List.of(
                V2, V1_INSTANCES.get(0), Fleet.instance("v3").version("3.0.0").build());
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder()
                        .strategy(Strategies.roundRobin())
                        .route(Route.to(version("2.x")))
                        .route(Route.when(RequestMatch.attribute("x").present()).to(version("1.x")))
                        .route(Route.to(version("3.x"))),
                fleet);

        assertThat(attemptOrder(balancer)).containsExactly("v2", "v3", "v1-0");
    }

    @Test
    void strictRouteNeverLeavesItsDestination() {
        LoadBalancer balancer = balancer(Route.to(version("2.x")).strict(), BOTH_VERSIONS);

        assertThat(countSuccessfulCalls(balancer, Set.of("v2"), 20)).isZero();
        assertThat(attempts).containsOnlyKeys("v2");
        assertThat(panics).isNotEmpty();
    }

    @Test
    void usesFallbacksOfStrictRoute() {
        Route strictRoute = Route.split()
                .add(50, version("2.x"))
                .add(50, version("3.x"))
                .orElse(version("1.x"))
                .strict();
        ServiceInstance v3 = Fleet.instance("v3").version("3.0.0").build();
        LoadBalancer balancer = balancer(strictRoute, append(BOTH_VERSIONS, v3));

        assertThat(countSuccessfulCalls(balancer, Set.of("v2"), 100)).isEqualTo(100);
        assertThat(attempts.get("v3")).isEqualTo(50);
    }

    @Test
    void keepsStrictDestinationAfterRetryInEarlierRoute() {
        ServiceInstance v3 = Fleet.instance("v3").version("3.0.0").build();
        List<ServiceInstance> splitInstances = List.of(V1_INSTANCES.get(0), V2);
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder()
                        .route(Route.to(version("3.x")))
                        .route(Route.split()
                                .add(50, version("1.x"))
                                .add(50, version("2.x"))
                                .strict()),
                splitInstances);
        Selection firstAttempt = balancer.select(RequestContext.empty());

        balancer.update(append(splitInstances, v3));
        Selection secondAttempt = firstAttempt.next().orElseThrow();

        assertThat(secondAttempt.instance()).isEqualTo(v3);
        assertThat(secondAttempt.next()).isEmpty();
    }

    @Test
    void keepsStrictDestinationAfterEarlierRouteIsRemoved() {
        Route split =
                Route.split().add(50, version("1.x")).add(50, version("2.x")).strict();
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder().route(Route.to(version("3.x"))).route(split),
                append(BOTH_VERSIONS, Fleet.instance("v2-1").version("2.0.0").build()));
        Selection firstAttempt = balancer.select(RequestContext.empty());

        balancer.setPolicy(ServicePolicy.builder().route(split).build());
        Selection secondAttempt = firstAttempt.next().orElseThrow();

        assertThat(Stream.iterate(
                        secondAttempt,
                        Objects::nonNull,
                        attempt -> attempt.next().orElse(null)))
                .extracting(attempt -> attempt.instance().version())
                .containsOnly(secondAttempt.instance().version());
    }

    @Test
    void strictRouteDistinguishesDestinationsWithSameDescription() {
        ServiceInstance rangeMatch = Fleet.instance("number").version("1.4.0").build();
        ServiceInstance literalMatch = Fleet.instance("word").version("1.x").build();
        Route strictRoute = Route.split()
                .add(50, version("1.x"))
                .add(50, metadata("version").is("1.x"))
                .strict();
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder()
                        .outlierDetection(OutlierDetection.disabled())
                        .route(strictRoute),
                List.of(rangeMatch, literalMatch));

        assertThat(countSuccessfulCalls(balancer, Set.of("number"), 20)).isEqualTo(10);
    }

    @Test
    void deadCanaryAffectsOnlyItsShare() {
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder()
                        .strategy(Strategies.roundRobin())
                        .outlierDetection(OutlierDetection.disabled())
                        .route(Route.split().add(90, version("1.x")).add(10, version("2.x"))),
                BOTH_VERSIONS);

        assertThat(countSuccessfulCalls(balancer, Set.of("v2"), 1_000, 1, i -> RequestContext.empty()))
                .isEqualTo(900);
    }

    @Test
    void usesEjectedInstancesOnlyIfNoDestinationIsHealthy() {
        LoadBalancer balancer = balancer(Route.to(version("2.x")).orElse(version("1.x")), BOTH_VERSIONS);
        eject(balancer, "v2");
        eject(balancer, "v1-0");
        eject(balancer, "v1-1");
        assertThat(Balancers.shares(balancer, 20)).doesNotContainKey("v2");

        eject(balancer, "v1-2");

        assertThat(balancer.choose().id()).isEqualTo("v2");
        assertThat(panics).extracting(PanicEvent::healthy).contains(0);
    }

    @Test
    void leavesDeadPreferredZone() {
        List<ServiceInstance> fleet =
                append(Fleet.inZone("b", 2), Fleet.inZone("a", 1).get(0));
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder()
                        .strategy(Strategies.roundRobin())
                        .outlierDetection(OutlierDetection.disabled())
                        .prefer(zone("a")),
                fleet);

        assertThat(countSuccessfulCalls(balancer, Set.of("a-1"), 20)).isEqualTo(20);
    }

    @Test
    void leavesUnhealthyPreferredZoneInPanicMode() {
        List<ServiceInstance> fleet =
                append(Fleet.inZone("a", 3), Fleet.inZone("b", 1).get(0));
        LoadBalancer balancer = balancer(
                ServicePolicy.builder()
                        .strategy(Strategies.roundRobin())
                        .prefer(zone("a"))
                        .build(),
                fleet);
        Fleet.inZone("a", 3).forEach(instance -> eject(balancer, instance.id()));

        assertThat(countSuccessfulCalls(balancer, Set.of("a-1", "a-2", "a-3"), 40))
                .isEqualTo(40);
    }

    @Test
    void explainNamesSkippedDestination() {
        LoadBalancer balancer = balancer(Route.to(version("2.x")).orElse(version("1.x")), BOTH_VERSIONS);
        eject(balancer, "v2");

        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("route 1 → version 2.x: no usable instance (v2 ejected for 30 s (it is dead))")
                .contains("route 1 → version 2.x, or else version 1.x, here version 1.x");
    }

    @Test
    void explainNamesSkippedRoute() {
        LoadBalancer balancer = balancer(Route.to(version("2.x")), BOTH_VERSIONS);
        eject(balancer, "v2");

        assertThat(balancer.choose().version()).isEqualTo("1.0.0");
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("route 1 → version 2.x: no usable instance (v2 ejected for 30 s (it is dead))");
    }

    @Test
    void failsIfStrictRouteHasNoInstance() {
        LoadBalancer balancer = balancer(Route.to(version("9.x")).strict(), BOTH_VERSIONS);

        assertThatThrownBy(balancer::choose).isInstanceOf(NoInstanceException.class);
    }

    private LoadBalancer balancer(Route route, List<ServiceInstance> fleet) {
        return balancer(
                ServicePolicy.builder()
                        .strategy(Strategies.roundRobin())
                        .route(route)
                        .build(),
                fleet);
    }

    private LoadBalancer balancer(ServicePolicy policy, List<ServiceInstance> fleet) {
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .policy(policy)
                .randomness(Randomness.seeded(1))
                .clock(new VirtualTime())
                .listener(new LoadBalancerListener() {
                    @Override
                    public void onPanic(PanicEvent event) {
                        panics.add(event);
                    }
                })
                .build();
        balancer.update(fleet);
        return balancer;
    }

    private static void eject(LoadBalancer balancer, String id) {
        for (int i = 0; i < 1_000; i++) {
            Selection selection = balancer.select(user(i));
            boolean found = selection.instance().id().equals(id);
            if (found) {
                selection.eject("it is dead");
            }
            selection.complete(Outcome.CANCELLED);
            if (found) {
                return;
            }
        }
        throw new AssertionError(id + " is never selected");
    }

    private int countSuccessfulCalls(LoadBalancer balancer, Set<String> deadIds, int calls) {
        return countSuccessfulCalls(balancer, deadIds, calls, 3, i -> RequestContext.empty());
    }

    /** Makes calls with up to {@code maxAttempts} attempts each. Attempts to {@code deadIds} fail to connect. */
    private int countSuccessfulCalls(
            LoadBalancer balancer,
            Set<String> deadIds,
            int calls,
            int maxAttempts,
            IntFunction<RequestContext> request) {
        int successes = 0;
        for (int call = 0; call < calls; call++) {
            Optional<Selection> attempt = Optional.of(balancer.select(request.apply(call)));
            for (int i = 0; i < maxAttempts && attempt.isPresent(); i++) {
                Selection selection = attempt.get();
                attempts.merge(selection.instance().id(), 1, Integer::sum);
                if (deadIds.contains(selection.instance().id())) {
                    selection.failed();
                    attempt = selection.next();
                } else {
                    selection.succeeded();
                    successes++;
                    break;
                }
            }
        }
        return successes;
    }

    /** Returns the instances in the order in which one request tries them. */
    private static List<String> attemptOrder(LoadBalancer balancer) {
        List<String> order = new ArrayList<>();
        Optional<Selection> attempt = Optional.of(balancer.select(RequestContext.empty()));
        while (attempt.isPresent()) {
            Selection selection = attempt.get();
            order.add(selection.instance().id());
            attempt = selection.next();
            selection.complete(Outcome.CANCELLED);
        }
        return order;
    }

    private static List<String> chooseForEachUser(LoadBalancer balancer) {
        return IntStream.range(0, 300)
                .mapToObj(i -> balancer.choose(user(i)).id())
                .toList();
    }

    private static RequestContext user(int i) {
        return RequestContext.of("user-id", "u" + i);
    }

    private static List<ServiceInstance> append(List<ServiceInstance> instances, ServiceInstance instance) {
        List<ServiceInstance> result = new ArrayList<>(instances);
        result.add(instance);
        return result;
    }
}
