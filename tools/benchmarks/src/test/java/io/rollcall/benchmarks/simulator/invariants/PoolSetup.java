package io.rollcall.benchmarks.simulator.invariants;

import static java.util.Comparator.comparing;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A random service whose pools differ in speed and size, and the policy that keeps their calls apart. */
record PoolSetup(long seed, Separation separation, String strategy, int callers, List<Pool> pools) {
    static final String HEADER = "x-pool";
    static final String KEY = "pool";

    enum Separation {
        ROUTES,
        SPLIT,
        PREFERENCE,
        SHARDS,
        RANKS,
        SAME_AS_ROUTE
    }

    enum Change {
        NONE,
        SCALE_UP,
        /** Each new instance replaces an old one. */
        ROLLING_UPDATE,
        /** Each old instance stops one step after its replacement has started. */
        SURGE_UPDATE,
        /** One instance becomes five times slower. */
        SLOW_INSTANCE
    }

    enum WarmUp {
        NONE,
        BY_TIME,
        BY_CALLS
    }

    /** Instances that get the same requests. {@code load} is the utilization of the initial instances, from 0 to 1. */
    record Pool(String name, int size, int millis, double load, Change change, int stepSeconds, WarmUp warmUp) {
        Subset subset() {
            return Subset.metadata(KEY).is(name);
        }
    }

    /** Draws a setup. Consecutive seeds have different separations. */
    static PoolSetup draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Pool> pools = new ArrayList<>();
        for (String name : List.of("a", "b", "c").subList(0, random.nextInt(2, 4))) {
            pools.add(new Pool(
                    name,
                    drawOne(random, List.of(1, 2, 3, 4, 6, 9)),
                    drawOne(random, List.of(10, 30, 100, 200)),
                    random.nextInt(20, 66) / 100.0,
                    drawOne(random, List.of(Change.values())),
                    drawOne(random, List.of(5, 15, 30)),
                    drawOne(random, List.of(WarmUp.values()))));
        }
        return new PoolSetup(
                seed,
                Separation.values()[Math.floorMod(seed, Separation.values().length)],
                drawOne(random, List.of("least-request", "least-request", "peak-ewma", "round-robin")),
                drawOne(random, List.of(1, 2, 8)),
                pools);
    }

    private static <T> T drawOne(SplittableRandom random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Returns the pools that get first attempts. */
    List<Pool> calledPools() {
        return separation == Separation.PREFERENCE || separation == Separation.RANKS ? pools.subList(0, 1) : pools;
    }

    ServicePolicy.Builder policy() {
        ServicePolicy.Builder policy = ServicePolicy.builder().strategy(strategy);
        Subset firstPool = pools.get(0).subset();
        switch (separation) {
            case ROUTES -> {
                for (Pool pool : pools.subList(1, pools.size())) {
                    policy.route(Route.when(RequestMatch.header(HEADER).is(pool.name))
                            .to(pool.subset()));
                }
                policy.route(Route.to(firstPool));
            }
            case SPLIT -> {
                Route split = Route.split().stickyBy(HEADER);
                for (Pool pool : pools) {
                    split = split.add(pool.size, pool.subset());
                }
                policy.route(split);
            }
            case PREFERENCE -> policy.prefer(firstPool);
            case SHARDS -> policy.require(Subset.metadata(KEY).sameAs(HEADER));
            case RANKS -> policy.prefer(Subset.first("first pool", comparing(instance -> instance.metadata(KEY))));
            case SAME_AS_ROUTE ->
                policy.route(Route.to(Subset.metadata(KEY).sameAs(HEADER)).orElse(firstPool));
        }
        return policy;
    }
}
