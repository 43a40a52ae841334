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
    private static final List<String> HASHING = List.of("maglev", "ring-hash", "rendezvous");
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
    final int stable;
    final int canaries;
    final SlowStart slowStart;
    final boolean hasTesterRoute;
    final boolean strict;
    final boolean orElse;
    final boolean slowCanary;
    Incident incident;
    int percent;
    boolean hasSplit;
    boolean sticky;
    boolean subsets;
    boolean lanes;
    boolean zones;
    boolean prefer;
    boolean weights;
    boolean hedges;

    Setup(long seed) {
        this.seed = seed;
        SplittableRandom random = new SplittableRandom(seed);
        incident = Incident.values()[Math.floorMod(seed, Incident.values().length)];
        strategy = draw(random, STRATEGIES);
        percent = draw(random, List.of(5, 10, 25, 50));
        stable = draw(random, List.of(1, 2, 3, 6, 12));
        canaries = draw(random, List.of(1, 1, 2, 6));
        slowStart = draw(
                random, List.of(SlowStart.disabled(), SlowStart.over(Duration.ofSeconds(5)), SlowStart.adaptive()));
        hasSplit = random.nextBoolean();
        hasTesterRoute = random.nextBoolean();
        slowCanary = random.nextInt(3) == 0 && hasRoutes();
        subsets = random.nextInt(3) == 0;
        sticky = random.nextBoolean();
        strict = random.nextInt(3) == 0;
        orElse = random.nextInt(4) == 0;
        lanes = random.nextBoolean();
        zones = random.nextInt(3) == 0;
        prefer = random.nextInt(5) == 0;
        weights = random.nextBoolean();
        hedges = random.nextInt(3) == 0;
    }

    private static <T> T draw(SplittableRandom random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    boolean hasRoutes() {
        return hasSplit || hasTesterRoute;
    }

    boolean hashesKeys() {
        return HASHING.contains(strategy);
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
                .laneHeader(lanes ? "x-lane" : null);
        if (zones) {
            policy.locality(Locality.auto(ZONES.get(caller % 3)));
        }
        if (prefer) {
            policy.prefer(Subset.zone("a"));
        }
        if (subsets) {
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
            Route split = Route.split().add(100 - percent, STABLE).add(percent, CANARY);
            routes.add(sticky ? split.stickyBy("user") : split);
        } else if (hasTesterRoute) {
            routes.add(Route.to(STABLE));
        }
        routes.replaceAll(route -> orElse ? route.orElse(STABLE) : route);
        routes.replaceAll(route -> strict ? route.strict() : route);
        return routes;
    }

    /** Returns the stable instances, then the canaries, and then two instances that must get no calls. */
    List<ServiceInstance> fleet() {
        SplittableRandom random = new SplittableRandom(~seed);
        List<ServiceInstance> fleet = new ArrayList<>();
        for (int i = 0; i < stable + canaries; i++) {
            int weight = draw(random, List.of(50, 100, 200));
            String version = (i < stable ? "1.4.0" : "2.0.0") + draw(random, List.of("", "-SNAPSHOT", ".RELEASE"));
            fleet.add(instance(i < stable ? "stable" : "canary", i)
                    .version(version)
                    .weight(weights ? weight : 100)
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
        return IntStream.range(0, lanes ? 2 : 0)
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
        return "seed " + seed + ": " + strategy + ", " + stable + " + " + canaries + " instances";
    }
}
