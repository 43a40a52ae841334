package io.rollcall.benchmarks.bench;

import io.rollcall.benchmarks.machine.Checkout;
import io.rollcall.benchmarks.pick.Baselines;
import io.rollcall.benchmarks.pick.CachedPicks;
import io.rollcall.benchmarks.pick.Picks;
import io.rollcall.benchmarks.pick.RequestPicks;
import java.util.List;
import java.util.Set;

/**
 * The benchmark cases for Rollcall's strategies. The baselines are a minimal implementation of each algorithm, and
 * plain round robin over an array.
 */
final class PickCases {
    private static final String ARRAY = "baseline/array-counter";
    private static final String ARRAY_CALL = "baseline/array-counter-call";
    private static final String ALIAS = "baseline/alias-table";
    private static final String EWMA = "baseline/ewma";
    private static final String EWMA_CALL = "baseline/ewma-call";
    private static final String HASH_TABLE = "baseline/hash-table";
    private static final String SUBSET = "baseline/cached-subset";
    private static final String P2C = "baseline/p2c";

    static final List<Case> ALL = List.of(
            Case.of(ARRAY, Baselines.class, "arrayCounter"),
            Case.of(ARRAY_CALL, Baselines.class, "arrayCounterCall"),
            Case.of(ALIAS, Baselines.class, "aliasTable"),
            Case.of(EWMA, Baselines.class, "ewma"),
            Case.of(EWMA_CALL, Baselines.class, "ewmaCall"),
            Case.of(HASH_TABLE, RequestPicks.class, "hashTable"),
            Case.of(SUBSET, Baselines.class, "cachedSubset"),
            Case.of(P2C, Baselines.class, "p2c"),
            pickCase("choose", "round-robin", ARRAY),
            pickCase("select", "round-robin", ARRAY_CALL),
            pickCase("choose", "random", ARRAY),
            pickCase("choose", "weighted-random", ALIAS, ARRAY),
            pickCase("choose", "smooth-weighted-round-robin", ARRAY),
            pickCase("choose", "least-request", P2C, ARRAY),
            pickCase("select", "least-request", EWMA_CALL),
            pickCase("choose", "peak-ewma", EWMA),
            pickCase("select", "peak-ewma", EWMA_CALL),
            hashKeyCase("maglev"),
            hashKeyCase("maglev-bounded"),
            hashKeyCase("rendezvous"),
            routeCase("canary"),
            routeCase("zone"),
            laneCase(20),
            laneCase(1_000),
            loadReportCase("least-request", false),
            loadReportCase("least-request", true),
            loadReportCase("peak-ewma", false),
            loadReportCase("peak-ewma", true),
            Case.of("choose/cached/round-robin", CachedPicks.class, "choose", "choose/round-robin"),
            Case.of("choose/wasm/p2c", Picks.class, "choose", "choose/least-request")
                    .withParam("strategy", "wasm:" + Checkout.folder().resolve("loadbalancer/wasm/samples/p2c.wasm")));

    /**
     * The cases that a quick run skips to save time. The result for {@code select/least-request} is reliable only in a
     * full run. A quick run may end before the JIT compiler has optimized that case.
     */
    private static final Set<String> FULL_RUN_ONLY =
            Set.of("choose/random", "choose/smooth-weighted-round-robin", "select/peak-ewma", "choose/rendezvous");

    private PickCases() {}

    static List<Case> quick() {
        return ALL.stream()
                .filter(benchmark -> !FULL_RUN_ONLY.contains(benchmark.name()))
                .toList();
    }

    private static Case pickCase(String method, String strategy, String... baselines) {
        return Case.of(method + "/" + strategy, Picks.class, method, baselines).withParam("strategy", strategy);
    }

    /** Creates a case that picks by the request's hash key. */
    private static Case hashKeyCase(String strategy) {
        return Case.of("choose/" + strategy, RequestPicks.class, "keyed", HASH_TABLE)
                .withParam("strategy", strategy);
    }

    private static Case routeCase(String route) {
        return Case.of("choose/route/" + route, RequestPicks.class, "routed", SUBSET, ARRAY)
                .withParam("route", route);
    }

    private static Case laneCase(int laneCount) {
        return Case.of("choose/lanes/" + laneCount, RequestPicks.class, "routed", "choose/route/canary")
                .withParam("route", "lane")
                .withParam("lanes", Integer.toString(laneCount));
    }

    /** Creates a case in which instances report their load or reject calls. */
    private static Case loadReportCase(String strategy, boolean refusals) {
        String name = "choose/" + strategy;
        return Case.of(name + (refusals ? "/refusals" : "/load"), Picks.class, "choose", name)
                .withParam("strategy", strategy)
                .withParam("load", "true")
                .withParam("refusals", Boolean.toString(refusals));
    }
}
