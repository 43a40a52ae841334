package io.rollcall.loadbalancer;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link Subset#first}. */
class RankingTest {
    private static final Subset LOWEST_PRIORITY =
            Subset.first("lowest priority", comparingInt(instance -> Integer.parseInt(instance.metadata("priority"))));

    private final ServicePolicy.Builder policy =
            ServicePolicy.builder().strategy("round-robin").prefer(LOWEST_PRIORITY);

    private static ServiceInstance.Builder instance(String id, String priority) {
        return Fleet.instance(id).metadata("priority", priority);
    }

    private static List<ServiceInstance> fleet(String... priorities) {
        return IntStream.range(0, priorities.length)
                .mapToObj(i -> instance("i" + i, priorities[i]).build())
                .toList();
    }

    private static List<String> attempts(LoadBalancer balancer) {
        return Stream.iterate(
                        Optional.of(balancer.select(RequestContext.keyed("ada"))),
                        Optional::isPresent,
                        attempt -> attempt.orElseThrow().next())
                .map(attempt -> attempt.orElseThrow().instance().id())
                .toList();
    }

    @Test
    void spreadsCallsOverFirstRank() {
        assertThat(Balancers.shares(Balancers.of(policy, fleet("2", "1", "10", "1")), 10))
                .isEqualTo(Map.of("i1", 5, "i3", 5));
    }

    @Test
    void ranksBeforeZones() {
        LoadBalancer balancer = Balancers.of(
                policy.locality(Locality.auto("local")),
                List.of(
                        instance("active", "1").zone("remote").build(),
                        instance("standby", "2").zone("local").build()));

        assertThat(Balancers.shares(balancer, 10)).containsOnlyKeys("active");
    }

    @ParameterizedTest
    @EnumSource(names = {"CONNECTION_REFUSED", "SERVER_ERROR"})
    void skipsEjectedRankUntilItRecovers(Outcome failure) {
        SimulatedService service = new SimulatedService(0, policy);
        service.balancer.update(fleet("1", "2", "3"));

        service.call(0, failure == Outcome.SERVER_ERROR ? 10 : 1, 0.01, failure);
        assertThat(Balancers.shares(service.balancer, 10)).containsOnlyKeys("i1");

        service.sendTraffic(10, 120);
        assertThat(Balancers.shares(service.balancer, 10)).containsOnlyKeys("i0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"least-request", "round-robin", "rendezvous", "ring-hash"})
    void retriesGoThroughAllRanksInOrder(String strategy) {
        LoadBalancer balancer = Balancers.of(policy.strategy(strategy), fleet("7", "3", "5", "1", "6", "2", "4"));

        assertThat(attempts(balancer)).containsExactly("i3", "i5", "i1", "i6", "i2", "i4", "i0");
    }

    @Test
    void retriesFollowRankingOutsideOfEarlierPreference() {
        List<ServiceInstance> fleet = IntStream.of(4, 2, 6, 1, 5, 3)
                .mapToObj(priority -> instance("p" + priority, "" + priority)
                        .zone(priority > 4 ? "a" : "b")
                        .build())
                .toList();

        assertThat(attempts(Balancers.of(policy.replacePreferred(List.of(Subset.zone("a"), LOWEST_PRIORITY)), fleet)))
                .containsExactly("p5", "p6", "p1", "p2", "p3", "p4");
    }

    @Test
    void ranksUnreadableInstanceLast() {
        LoadBalancer balancer = Balancers.of(policy, fleet("high", "2", "1"));

        assertThat(attempts(balancer)).containsExactly("i2", "i1", "i0");
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .containsPattern(
                        "lowest priority preferred +3 → 1 +left out: i0 failed in the comparator; i1 ranked lower");
    }

    @Test
    void usesAllInstancesIfNoneIsReadable() {
        assertThat(Balancers.shares(Balancers.of(policy, fleet("high", "low")), 10))
                .containsOnlyKeys("i0", "i1");
    }

    @Test
    void combinesWithConditionsAndOtherRankings() {
        Subset preference = Subset.metadata("priority")
                .in("2", "3")
                .and(LOWEST_PRIORITY)
                .and(Subset.first("highest id", comparing(ServiceInstance::id).reversed()));

        assertThat(attempts(Balancers.of(policy.replacePreferred(List.of(preference)), fleet("1", "2", "2", "3"))))
                .containsExactly("i2", "i1", "i3", "i0");
    }

    @Test
    void rejectsRankingOutsideOfPrefer() {
        List<Runnable> uses = List.of(
                () -> policy.require(LOWEST_PRIORITY),
                () -> policy.route(Route.to(LOWEST_PRIORITY)),
                () -> policy.route(Route.to(Subset.all()).orElse(LOWEST_PRIORITY)));

        assertThat(uses)
                .allSatisfy(
                        use -> assertThatIllegalArgumentException()
                                .isThrownBy(use::run)
                                .withMessage(
                                        "subset: lowest priority (expected: a ranking only in prefer). Next: move it to prefer."));
    }
}
