package io.rollcall.loadbalancer.strategy;

import static io.rollcall.loadbalancer.route.Subset.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.Statistics;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HashStrategiesTest {
    private static final int KEYS = 20_000;

    private static List<String> owners(String strategy, List<ServiceInstance> fleet) {
        return Balancers.owners(Balancers.of(Strategies.named(strategy), fleet), KEYS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ring-hash", "maglev", "rendezvous"})
    void mapsKeyToSameInstanceForAllCallers(String name) {
        List<ServiceInstance> fleet = Fleet.weighted(20, i -> 50 + i % 3 * 50);
        LoadBalancer firstBalancer = Balancers.of(Strategies.named(name), fleet);
        LoadBalancer secondBalancer = Balancers.of(Strategies.named(name), Fleet.of(3));
        secondBalancer.update(Fleet.reversed(fleet));

        List<String> owners = Balancers.owners(firstBalancer, KEYS);
        assertThat(Balancers.owners(firstBalancer, KEYS)).isEqualTo(owners);
        assertThat(Balancers.owners(secondBalancer, KEYS)).isEqualTo(owners);
    }

    @ParameterizedTest
    @CsvSource({
        "ring-hash, 10, 1.0",
        "ring-hash, 30, 1.0",
        "ring-hash, 5, 2.5",
        "ring-hash, 1000, 1.0",
        "rendezvous, 10, 1.0",
        "rendezvous, 100, 1.0",
        "maglev, 10, 2.5",
        "maglev, 100, 3.0"
    })
    void fewKeysMoveWhenOneInstanceLeaves(String name, int size, double factor) {
        List<ServiceInstance> fleet = Fleet.of(size);
        List<String> oldOwners = owners(name, fleet);
        List<String> newOwners = owners(name, Fleet.without(fleet, "i3"));
        long ownedKeys = oldOwners.stream().filter("i3"::equals).count();
        long movedKeys = IntStream.range(0, KEYS)
                .filter(k -> !oldOwners.get(k).equals(newOwners.get(k)))
                .count();

        assertThat(movedKeys).isGreaterThanOrEqualTo(ownedKeys);
        assertThat((double) movedKeys).isLessThanOrEqualTo(factor == 1.0 ? ownedKeys : factor * KEYS / size);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ring-hash", "maglev", "rendezvous"})
    void returningInstanceRegainsItsKeys(String name) {
        List<ServiceInstance> fleet = Fleet.of(12);
        LoadBalancer balancer = Balancers.of(Strategies.named(name), fleet);
        List<String> oldOwners = Balancers.owners(balancer, KEYS);
        balancer.update(Fleet.without(fleet, "i3"));
        balancer.choose();
        balancer.update(fleet);

        assertThat(Balancers.owners(balancer, KEYS)).isEqualTo(oldOwners);
    }

    @ParameterizedTest
    @CsvSource({"ring-hash, 0.35", "maglev, 0.08", "rendezvous, 0.08"})
    void sharesFollowWeights(String name, double tolerance) {
        Map<String, Long> counts = owners(name, Fleet.weights(100, 200, 50, 150)).stream()
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));

        assertThat(counts.get("i0")).isBetween(expectedKeys(100, -tolerance), expectedKeys(100, tolerance));
        assertThat(counts.get("i1")).isBetween(expectedKeys(200, -tolerance), expectedKeys(200, tolerance));
        assertThat(counts.get("i2")).isBetween(expectedKeys(50, -tolerance), expectedKeys(50, tolerance));
        assertThat(counts.get("i3")).isBetween(expectedKeys(150, -tolerance), expectedKeys(150, tolerance));
    }

    @Test
    @Tag("extended")
    void ringKeepsBusiestInstanceNearItsShare() {
        Map<String, Long> counts =
                Balancers.owners(Balancers.of(Strategies.ringHash(), Fleet.of(500)), 500 * 1_000).stream()
                        .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));

        assertThat(counts).hasSize(500);
        assertThat(counts.values()).allMatch(count -> count <= 1_500);
    }

    private static long expectedKeys(int weight, double deviation) {
        return Math.round(KEYS * weight / 500.0 * (1 + deviation));
    }

    @ParameterizedTest
    @ValueSource(strings = {"maglev", "rendezvous"})
    void spreadsRequestsWithoutKey(String name) {
        List<ServiceInstance> fleet = Fleet.of(10);
        long[] counts = Balancers.counts(Balancers.of(Strategies.named(name), fleet), fleet, KEYS);

        Statistics.assertFits(counts, new double[] {1, 1, 1, 1, 1, 1, 1, 1, 1, 1});
    }

    @ParameterizedTest
    @ValueSource(strings = {"ring-hash", "maglev", "rendezvous"})
    @Tag("extended")
    void spreadsKeysOfSmallStickyShareOverAllItsInstances(String name) {
        List<ServiceInstance> fleet = IntStream.range(0, 20)
                .mapToObj(i -> Fleet.instance("i" + i)
                        .version(i < 10 ? "1.0.0" : "2.0.0")
                        .build())
                .toList();
        Route split = Route.split().add(999, version("1.x")).add(1, version("2.x"));
        LoadBalancer balancer =
                Balancers.of(ServicePolicy.builder().strategy(name).route(split.stickyBy("user")), fleet);
        List<String> canaries = Balancers.owners(balancer, 200_000).stream()
                .filter(id -> id.length() == 3)
                .toList();

        assertThat(canaries).hasSizeBetween(150, 250);
        assertThat(Set.copyOf(canaries)).hasSize(10);
    }

    @Test
    void buildsSeparateTableForAnotherPolicy() {
        List<ServiceInstance> fleet = Fleet.of(10);
        LoadBalancer balancer = Balancers.of(Strategies.ringHash(), fleet);
        balancer.setPolicy(ServicePolicy.builder().strategy("maglev").build());
        List<String> maglev = Balancers.owners(balancer, 1_000);
        balancer.setPolicy(ServicePolicy.builder()
                .strategy(Strategies.maglev(o -> o.tableSize(257)))
                .build());

        assertThat(maglev).isEqualTo(Balancers.owners(Balancers.of(Strategies.maglev(), fleet), 1_000));
        assertThat(Balancers.owners(balancer, 1_000)).isNotEqualTo(maglev);
        assertThat(balancer.choose(RequestContext.keyed("k"))).isIn(fleet);
    }
}
