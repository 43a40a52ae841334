package io.rollcall.loadbalancer.invariants;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.InstancesPerCaller;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A random policy, fleet and incident. Every field is drawn, so a test can change one without affecting the others. */
final class Setup {
    private static final List<String> HASH_STRATEGIES = List.of("maglev", "ring-hash", "rendezvous");
    private static final List<String> STRATEGIES = List.of(
            "least-request",
            "least-request",
            "peak-ewma",
            "smooth-weighted-round-robin",
            "round-robin",
            "random",
            "weighted-random",
            "maglev",
            "ring-hash",
            "rendezvous");
    private static final List<String> ZONES = List.of("a", "b", "c");
    private static final Subset STABLE = Subset.version("1.x");
    private static final Subset CANARY = Subset.version("2.x");

    enum Incident {
        NONE,
        ONE_FAILS,
        ALL_FAIL,
        ALL_FAIL_SOMETIMES,
        CANARY_FAILS,
        ALL_REFUSE,
        ONE_OVERLOADED,
        ROLLING_UPDATE,
        ALL_DRAIN
    }

    final long seed;
    final String strategy;
    final int stableCount;
    final int canaryCount;
    final SlowStart slowStart;
    final boolean hasTesterRoute;
    final boolean strict;
    final boolean hasFallback;
    final boolean slowCanary;
    Incident incident;
    int canaryPercent;
    boolean hasSplit;
    boolean sticky;
    boolean usesSubsets;
    boolean usesLanes;
    boolean usesZones;
    boolean prefersZone;
    boolean usesWeights;
    boolean usesHedging;

    Setup(long seed) {
        this.seed = seed;
        SplittableRandom random = new SplittableRandom(seed);
        incident = Incident.values()[Math.floorMod(seed, Incident.values().length)];
        strategy = draw(random, STRATEGIES);
        canaryPercent = draw(random, List.of(5, 10, 25, 50));
        stableCount = draw(random, List.of(1, 2, 3, 6, 12));
        canaryCount = draw(random, List.of(1, 1, 2, 6));
        slowStart = draw(
                random, List.of(SlowStart.disabled(), SlowStart.over(Duration.ofSeconds(5)), SlowStart.adaptive()));
        hasSplit = random.nextBoolean();
        hasTesterRoute = random.nextBoolean();
        slowCanary = random.nextInt(3) == 0 && hasRoutes();
        usesSubsets = random.nextInt(3) == 0;
        sticky = random.nextBoolean();
        strict = random.nextInt(3) == 0;
        hasFallback = random.nextInt(4) == 0;
        usesLanes = random.nextBoolean();
        usesZones = random.nextInt(3) == 0;
        prefersZone = random.nextInt(5) == 0;
        usesWeights = random.nextBoolean();
        usesHedging = random.nextInt(3) == 0;
    }

    private static <T> T draw(SplittableRandom random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    boolean hasRoutes() {
        return hasSplit || hasTesterRoute;
    }

    boolean hashesKeys() {
        return HASH_STRATEGIES.contains(strategy);
    }

    static boolean isCanary(ServiceInstance instance) {
        return instance.id().startsWith("canary");
    }

    ServicePolicy policy(int caller) {
        ServicePolicy.Builder policy = ServicePolicy.builder()
                .strategy(strategy)
                .hashKey("user")
                .require(Subset.env("prod"))
                .routes(routes())
                .slowStart(slowStart)
                .laneHeader(usesLanes ? "x-lane" : null);
        if (usesZones) {
            policy.locality(Locality.auto(ZONES.get(caller % 3)));
        }
        if (prefersZone) {
            policy.prefer(Subset.zone("a"));
        }
        if (usesSubsets) {
            policy.instancesPerCaller(InstancesPerCaller.of(3, "caller-" + caller));
        }
        return policy.build();
    }

    private List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        if (hasTesterRoute) {
            routes.add(Route.when(RequestMatch.attribute("x-canary").is("true")).to(CANARY));
        }
        if (hasSplit) {
            Route split = Route.split().add(100 - canaryPercent, STABLE).add(canaryPercent, CANARY);
            routes.add(sticky ? split.stickyBy("user") : split);
        } else if (hasTesterRoute) {
            routes.add(Route.to(STABLE));
        }
        routes.replaceAll(route -> hasFallback ? route.orElse(STABLE) : route);
        routes.replaceAll(route -> strict ? route.strict() : route);
        return routes;
    }

    /** Returns the stable instances, then the canaries, and then two instances that must get no calls. */
    List<ServiceInstance> fleet() {
        SplittableRandom random = new SplittableRandom(~seed);
        List<ServiceInstance> fleet = new ArrayList<>();
        for (int i = 0; i < stableCount + canaryCount; i++) {
            int weight = draw(random, List.of(50, 100, 200));
            String version = (i < stableCount ? "1.4.0" : "2.0.0") + draw(random, List.of("", "-SNAPSHOT", ".RELEASE"));
            fleet.add(instance(i < stableCount ? "stable" : "canary", i)
                    .version(version)
                    .weight(usesWeights ? weight : 100)
                    .build());
        }
        fleet.add(instance("parked", 0).weight(0).build());
        fleet.add(instance("down", 1).status(InstanceStatus.DOWN).build());
        return fleet;
    }

    List<ServiceInstance> staging() {
        return IntStream.rangeClosed(0, Math.floorMod(seed, 7))
                .mapToObj(i -> instance("a-staging", 3 * i).env("staging").build())
                .toList();
    }

    List<ServiceInstance> previews() {
        return IntStream.range(0, usesLanes ? 2 : 0)
                .mapToObj(
                        i -> instance("preview", i).metadata("lane", "pr-" + i).build())
                .toList();
    }

    static List<ServiceInstance> callers(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> instance("caller", i).build())
                .toList();
    }

    private static ServiceInstance.Builder instance(String kind, int number) {
        return Fleet.instance(kind + "-" + number).env("prod").version("1.4.0").zone(ZONES.get(number % 3));
    }

    static List<ServiceInstance> concat(List<ServiceInstance> first, List<ServiceInstance> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    @Override
    public String toString() {
        return "seed " + seed + ": " + strategy + ", " + stableCount + " + " + canaryCount + " instances";
    }
}
