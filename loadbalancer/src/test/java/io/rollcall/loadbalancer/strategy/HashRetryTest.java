package io.rollcall.loadbalancer.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which instances receive the retries of one hash key, and of many keys. */
class HashRetryTest {
    private static final List<ServiceInstance> FLEET = Fleet.of(10);

    static List<Strategy> strategies() {
        return List.of(
                Strategies.ringHash(),
                Strategies.maglev(),
                Strategies.rendezvous(),
                Strategies.ringHash(o -> o.boundedLoad(1.5)),
                Strategies.maglev(o -> o.boundedLoad(1.5)),
                Strategies.rendezvous(1.5));
    }

    /** Returns the instance that a key is retried on after its first instance fails. */
    private static String retryTarget(LoadBalancer balancer, String key) {
        Selection first = balancer.select(RequestContext.keyed(key));
        Selection second = first.next().orElseThrow();
        first.complete(Outcome.CANCELLED);
        second.complete(Outcome.CANCELLED);
        assertThat(second.instance()).isNotEqualTo(first.instance());
        return second.instance().id();
    }

    /** Fault: Retries for the same hash key go to different instances (envoy#10559). */
    @ParameterizedTest
    @MethodSource("strategies")
    void retriesOfOneKeyGoToOneInstance(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, FLEET);
        Set<String> retryTargets = new HashSet<>();
        for (int i = 0; i < 50; i++) {
            retryTargets.add(retryTarget(balancer, "k"));
        }

        assertThat(retryTargets).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void spreadsRetriesOfManyKeys(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, FLEET);
        Map<String, Long> retryCounts = IntStream.range(0, 4_000)
                .mapToObj(i -> "k" + i)
                .filter(key -> balancer.choose(RequestContext.keyed(key)).id().equals("i3"))
                .map(key -> retryTarget(balancer, key))
                .collect(Collectors.groupingBy(id -> id, Collectors.counting()));

        assertThat(retryCounts).hasSize(9).doesNotContainKey("i3");
        assertThat(retryCounts.values()).allMatch(count -> count > 10);
    }

    @ParameterizedTest
    @MethodSource("stableStrategies")
    void retriesOnNextInstanceForKey(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(strategy, FLEET);
        for (int i = 0; i < 200; i++) {
            RequestContext request = RequestContext.keyed("k" + i);
            String ownerId = balancer.choose(request).id();
            LoadBalancer reducedBalancer = Balancers.of(strategy, Fleet.without(FLEET, ownerId));

            assertThat(retryTarget(balancer, "k" + i))
                    .isEqualTo(reducedBalancer.choose(request).id());
        }
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void leavesExhaustedZoneWithoutSearchingItsTable(Strategy strategy) {
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder().strategy(strategy).locality(Locality.ofZone("a")),
                Stream.of("a", "b")
                        .flatMap(zone -> Fleet.inZone(zone, 3).stream())
                        .toList());
        AtomicInteger tests = new AtomicInteger();

        Optional<ServiceInstance> choice = balancer.choose(RequestContext.keyed("k"), instance -> {
            tests.incrementAndGet();
            return "a".equals(instance.zone());
        });

        assertThat(choice).map(ServiceInstance::zone).hasValue("b");
        assertThat(tests).hasValueLessThan(20);
    }

    /** Excludes Maglev, which refills its table when an instance leaves. */
    static List<Strategy> stableStrategies() {
        return List.of(Strategies.ringHash(), Strategies.rendezvous());
    }

    @Test
    void retryPrefersInstanceWithinLoadBound() {
        LoadBalancer balancer = Balancers.of(Strategies.ringHash(o -> o.boundedLoad(1.1)), FLEET);
        String busyId = retryTarget(balancer, "k");
        IntStream.range(0, 4_000)
                .mapToObj(i -> RequestContext.keyed("k" + i))
                .filter(request -> balancer.choose(request).id().equals(busyId))
                .limit(3)
                .forEach(balancer::select);

        assertThat(retryTarget(balancer, "k")).isNotEqualTo(busyId);
    }
}
