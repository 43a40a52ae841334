package io.rollcall.wasm;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which instances the sample strategies pick. */
class SamplesTest {

    @Test
    void twoChoicesPickAsInJava() {
        List<ServiceInstance> fleet = Fleets.of(10);

        assertThat(collectPicks(Fleets.balancer(loadSample("p2c.wasm"), fleet)))
                .isEqualTo(collectPicks(Fleets.balancer(Strategies.leastRequest(), fleet)));
    }

    /** Loads a sample module. If the module were rejected, the test would exercise the least-request fallback. */
    private static Strategy loadSample(String name) {
        Strategy strategy = Strategies.named("wasm:samples/" + name);
        assertThat(strategy.failure()).isNull();
        return strategy;
    }

    /** Makes calls of different durations. One call in five stays in flight for a long time. */
    private static List<String> collectPicks(LoadBalancer balancer) {
        List<String> picks = new ArrayList<>();
        Deque<Selection> openCalls = new ArrayDeque<>();
        for (int i = 0; i < 2_000; i++) {
            Selection selection = balancer.select(RequestContext.empty());
            picks.add(selection.instance().id());
            if (i % 5 == 0) {
                openCalls.add(selection);
            } else {
                selection.succeeded();
            }
            if (openCalls.size() > 30) {
                openCalls.remove().succeeded();
            }
        }
        return picks;
    }

    @Test
    void picksSameInstancesWhenInterpreted() {
        List<ServiceInstance> fleet = Fleets.of(10);

        assertThat(collectPicks(Fleets.balancer(loadSample("p2c.wasm?engine=interpreter"), fleet)))
                .isEqualTo(collectPicks(Fleets.balancer(loadSample("p2c.wasm"), fleet)));
    }

    /** The module runs every instruction that compiled code implements by calling a Rollcall method. */
    @Test
    void compiledInstructionsMatchInterpreter() {
        List<ServiceInstance> fleet = Fleets.of(5);
        Strategy compiledStrategy = Modules.strategy("instructions");
        Strategy interpretedStrategy = Strategies.named("wasm:" + Modules.file("instructions") + "?engine=interpreter");

        assertThat(collectPicks(Fleets.balancer(compiledStrategy, fleet)))
                .isEqualTo(collectPicks(Fleets.balancer(interpretedStrategy, fleet)));

        assertThat(compiledStrategy.failure()).isNull();
        assertThat(interpretedStrategy.failure()).isNull();
    }

    /** The module sorts 64 points per instance, which exceeds the budget of a single pick. */
    @Test
    void rebuildsRingAfterEachChange() {
        Strategy strategy = Modules.strategy("ring");
        LoadBalancer balancer = Fleets.balancer(strategy, Fleets.of(100));
        Map<String, String> oldOwners = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            oldOwners.put(
                    "key-" + i,
                    balancer.choose(RequestContext.keyed("key-" + i)).id());
        }

        balancer.update(Fleets.of(99));

        assertThat(strategy.failure()).isNull();
        assertThat(new HashSet<>(oldOwners.values())).hasSizeGreaterThan(90);
        oldOwners.forEach((key, id) -> {
            String newOwner = balancer.choose(RequestContext.keyed(key)).id();
            assertThat(newOwner)
                    .satisfiesAnyOf(
                            owner -> assertThat(owner).isEqualTo(id),
                            owner -> assertThat(id).isEqualTo("u-99"));
        });
    }

    @Test
    void twoChoicesShareByWeight() {
        List<ServiceInstance> fleet = Fleets.of(4, (i, instance) -> instance.weight(100 * (i + 1)));
        LoadBalancer balancer = Fleets.balancer(loadSample("p2c.wasm"), fleet);

        Map<String, Integer> counts = new HashMap<>();
        for (int i = 0; i < 100_000; i++) {
            counts.merge(balancer.choose().id(), 1, Integer::sum);
        }

        for (int i = 0; i < 4; i++) {
            assertThat(counts.get("u-" + i)).isBetween(9_500 * (i + 1), 10_500 * (i + 1));
        }
    }

    @Test
    void keepsCallsInCallersZoneWithZoneFilter() {
        List<ServiceInstance> fleet = Fleets.of(9, (i, instance) -> instance.zone("eu-1" + "abc".charAt(i % 3)));
        LoadBalancer balancer = Fleets.balancer(loadSample("zone.wasm?zone=eu-1b"), fleet);

        for (int i = 0; i < 100; i++) {
            assertThat(balancer.choose().zone()).isEqualTo("eu-1b");
        }
    }

    @Test
    void filtersAndPicksWithOneModule() {
        List<ServiceInstance> fleet = Fleets.of(9, (i, instance) -> instance.zone("eu-1" + "abc".charAt(i % 3)));
        LoadBalancer balancer = Fleets.balancer(loadSample("near.wasm?zone=eu-1c"), fleet);

        assertThat(collectPicks(balancer)).containsOnly("u-2", "u-5", "u-8");
    }

    @Test
    void picksCheaperOfTwoUntilItIsBusier() {
        List<ServiceInstance> fleet = Fleets.of(2, (i, instance) -> instance.metadata("cost", i == 0 ? "1" : "2.5"));
        LoadBalancer balancer = Fleets.balancer(loadSample("cost.wasm"), fleet);

        assertThat(List.of(selectId(balancer), selectId(balancer), selectId(balancer), selectId(balancer)))
                .containsExactly("u-0", "u-0", "u-1", "u-0");
    }

    @Test
    void picksCheapestInstance() {
        List<ServiceInstance> fleet = Fleets.of(
                9, (i, instance) -> instance.zone("eu-1" + "abc".charAt(i % 3)).metadata("cost", "" + (12 - i)));
        LoadBalancer balancer = Fleets.balancer(loadSample("cheapest.wasm?zone=eu-1b"), fleet);

        assertThat(List.of(selectId(balancer), selectId(balancer), selectId(balancer), selectId(balancer)))
                .containsExactly("u-7", "u-4", "u-7", "u-1");
    }

    private static String selectId(LoadBalancer balancer) {
        return balancer.select(RequestContext.empty()).instance().id();
    }
}
