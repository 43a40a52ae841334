package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.internal.plan.ZoneSpill;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LocalityTest {

    @Test
    void keepsCallsInZoneWithEnoughCapacity() {
        assertThat(ZoneSpill.shares(Locality.ofZone("a"), Map.of("a", 4.0, "b", 4.0), Map.of("a", 0.5, "b", 0.5)))
                .containsExactly(entry("a", 1.0));
    }

    @Test
    void sendsExcessCallsToZonesWithSpareCapacity() {
        // Envoy's example: zone a has 20% of the capacity and 50% of the callers. Zone b has 30% spare, c has none.
        Map<String, Double> shares = ZoneSpill.shares(
                Locality.ofZone("a"), Map.of("a", 2.0, "b", 6.0, "c", 2.0), Map.of("a", 0.5, "b", 0.3, "c", 0.2));

        assertThat(shares).containsOnlyKeys("a", "b");
        assertThat(shares.get("a")).isCloseTo(0.4, within(1e-9));
        assertThat(shares.get("b")).isCloseTo(0.6, within(1e-9));
    }

    @Test
    void fillsFallbackZonesFirst() {
        Map<String, Double> capacity = Map.of("a", 1.0, "b", 3.0, "c", 6.0);
        Map<String, Double> callers = Map.of("a", 0.5, "b", 0.1, "c", 0.4);

        // Zone a serves 0.1 of its 0.5. Zone b is filled first with its spare 0.2, and c gets the remaining 0.2.
        Map<String, Double> shares =
                ZoneSpill.shares(Locality.builder().zone("a").fallback("b").build(), capacity, callers);

        assertThat(shares.get("a")).isCloseTo(0.2, within(1e-9));
        assertThat(shares.get("b")).isCloseTo(0.4, within(1e-9));
        assertThat(shares.get("c")).isCloseTo(0.4, within(1e-9));
    }

    @Test
    void sendsAllCallsToOtherZonesIfLocalZoneIsEmpty() {
        Map<String, Double> shares =
                ZoneSpill.shares(Locality.ofZone("a"), Map.of("b", 1.0, "c", 1.0), Map.of("a", 1.0));

        assertThat(shares).containsOnly(entry("b", 0.5), entry("c", 0.5));
    }

    @Test
    void sharesAlwaysAddUpToOne() {
        for (double a = 0; a <= 10; a += 2.5) {
            for (double callersInA = 0; callersInA <= 1; callersInA += 0.25) {
                Map<String, Double> shares = ZoneSpill.shares(
                        Locality.builder().zone("a").fallback("c").build(),
                        Map.of("a", a, "b", 3.0, "c", 2.0),
                        Map.of("a", callersInA, "b", 1 - callersInA));

                assertThat(shares.values().stream().mapToDouble(v -> v).sum())
                        .as("a=%s callers=%s %s", a, callersInA, shares)
                        .isCloseTo(1, within(1e-9));
            }
        }
    }

    @Test
    void distributesPicksByZoneShare() {
        LoadBalancer balancer = balancer(Locality.ofZone("a"));
        balancer.update(fleet(Fleet.inZone("a", 2), Fleet.inZone("b", 6), Fleet.inZone("c", 2)));
        balancer.setCallers(fleet(Fleet.inZone("a", 5), Fleet.inZone("b", 3), Fleet.inZone("c", 2)));

        assertThat(zoneShare(balancer, "a")).isCloseTo(0.4, within(0.02));
        assertThat(zoneShare(balancer, "c")).isZero();
        assertThat(balancer.explain(RequestContext.empty()).toString()).contains("zones for a: b 60 %, a 40 %");
    }

    @Test
    void keepsCallsThatRemainingHalfOfZoneCanServe() {
        LoadBalancer balancer = balancer(Locality.ofZone("a"));
        balancer.setCallers(fleet(Fleet.inZone("a", 8), Fleet.inZone("b", 8), Fleet.inZone("c", 4)));
        balancer.update(fleet(Fleet.inZone("a", 10), Fleet.inZone("b", 6), Fleet.inZone("c", 4)));
        assertThat(zoneShare(balancer, "a")).isEqualTo(1);

        balancer.update(fleet(Fleet.inZone("a", 5), Fleet.inZone("b", 6), Fleet.inZone("c", 4)));

        // Zone a has a third of the capacity and 40% of the callers. Zone b is full, so only c has spare capacity.
        assertThat(zoneShare(balancer, "a")).isCloseTo(5 / 6.0, within(0.02));
        assertThat(zoneShare(balancer, "b")).isZero();
    }

    @Test
    void sendsOnlyLocalCallersToRecoveredZone() {
        VirtualTime time = new VirtualTime();
        List<ServiceInstance> survivors = fleet(Fleet.inZone("a", 3), Fleet.inZone("b", 3));
        List<ServiceInstance> instances = fleet(survivors, Fleet.inZone("c", 3));
        List<LoadBalancer> remoteCallers =
                List.of(balancer(Locality.auto("a"), time), balancer(Locality.auto("b"), time));
        LoadBalancer localCaller = balancer(Locality.auto("c"), time);
        List<LoadBalancer> callers = List.of(remoteCallers.get(0), remoteCallers.get(1), localCaller);
        callers.forEach(caller -> {
            caller.setCallers(instances);
            caller.update(instances);
            caller.update(survivors);
        });
        assertThat(countCallsTo("a", localCaller, 10_000)).isCloseTo(5_000, within(200));

        callers.forEach(caller -> caller.update(instances));

        int localCalls = 0;
        for (int second = 0; second < 120; second++) {
            assertThat(remoteCallers)
                    .allSatisfy(
                            caller -> assertThat(countCallsTo("c", caller, 100)).isZero());
            localCalls = countCallsTo("c", localCaller, 100);
            time.advance(Duration.ofSeconds(1));
            callers.forEach(LoadBalancer::tick);
        }
        assertThat(localCalls).isEqualTo(100);
    }

    /** Makes successful calls, and returns how many go to {@code zone}. */
    private static int countCallsTo(String zone, LoadBalancer caller, int calls) {
        int zoneCalls = 0;
        for (int i = 0; i < calls; i++) {
            Selection call = caller.select(RequestContext.empty());
            zoneCalls += zone.equals(call.instance().zone()) ? 1 : 0;
            call.succeeded();
        }
        return zoneCalls;
    }

    @Test
    void ignoresZonesInSmallService() {
        LoadBalancer balancer = balancer(Locality.ofZone("a"));
        balancer.update(fleet(Fleet.inZone("a", 1), Fleet.inZone("b", 4)));

        assertThat(zoneShare(balancer, "a")).isCloseTo(0.2, within(0.02));
    }

    @Test
    void excludesEjectedInstancesFromZoneCapacity() {
        LoadBalancer balancer = balancer(Locality.ofZone("a"));
        balancer.update(fleet(Fleet.inZone("a", 3), Fleet.inZone("b", 3), Fleet.inZone("c", 3)));
        assertThat(zoneShare(balancer, "a")).isEqualTo(1);

        ServiceInstance failingInstance = balancer.choose();
        balancer.select(RequestContext.empty(), failingInstance).orElseThrow().failed();
        balancer.select(RequestContext.empty(), failingInstance).orElseThrow().failed();

        // The zone has 2 of 8 instances and a third of the callers, so 75% of its calls stay local.
        assertThat(zoneShare(balancer, "a")).isCloseTo(0.75, within(0.02));
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static List<ServiceInstance> fleet(List<ServiceInstance>... zones) {
        return Stream.of(zones).flatMap(List::stream).toList();
    }

    private static LoadBalancer balancer(Locality locality) {
        return balancer(locality, TimeSource.system());
    }

    private static LoadBalancer balancer(Locality locality, TimeSource time) {
        return LoadBalancer.builder("user-service")
                .clock(time)
                .policy(ServicePolicy.builder().locality(locality).build())
                .randomness(Randomness.seeded(3))
                .build();
    }

    private static double zoneShare(LoadBalancer balancer, String zone) {
        List<String> chosenZones = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            chosenZones.add(String.valueOf(balancer.choose().zone()));
        }
        return chosenZones.stream().filter(zone::equals).count() / 10_000.0;
    }
}
