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
            pick("choose", "round-robin", ARRAY),
            pick("select", "round-robin", ARRAY_CALL),
            pick("choose", "random", ARRAY),
            pick("choose", "weighted-random", ALIAS, ARRAY),
            pick("choose", "smooth-weighted-round-robin", ARRAY),
            pick("choose", "least-request", P2C, ARRAY),
            pick("select", "least-request", EWMA_CALL),
            pick("choose", "peak-ewma", EWMA),
            pick("select", "peak-ewma", EWMA_CALL),
            keyed("maglev"),
            keyed("maglev-bounded"),
            keyed("rendezvous"),
            routed("canary"),
            routed("zone"),
            lanes(20),
            lanes(1_000),
            informed("least-request", false),
            informed("least-request", true),
            informed("peak-ewma", false),
            informed("peak-ewma", true),
            Case.of("choose/cached/round-robin", CachedPicks.class, "choose", "choose/round-robin"),
            Case.of("choose/wasm/p2c", Picks.class, "choose", "choose/least-request")
                    .with("strategy", "wasm:" + Checkout.folder().resolve("loadbalancer/wasm/samples/p2c.wasm")));

    /**
     * The cases that a quick run skips to save time. The result for {@code select/least-request} is reliable only in a
     * full run. A quick run may end before the JIT compiler has optimized that case.
     */
    private static final Set<String> SLOW =
            Set.of("choose/random", "choose/smooth-weighted-round-robin", "select/peak-ewma", "choose/rendezvous");

    private PickCases() {}

    static List<Case> quick() {
        return ALL.stream().filter(one -> !SLOW.contains(one.name())).toList();
    }

    private static Case pick(String method, String strategy, String... baselines) {
        return Case.of(method + "/" + strategy, Picks.class, method, baselines).with("strategy", strategy);
    }

    /** Creates a case that picks by the request's hash key. */
    private static Case keyed(String strategy) {
        return Case.of("choose/" + strategy, RequestPicks.class, "keyed", HASH_TABLE)
                .with("strategy", strategy);
    }

    private static Case routed(String route) {
        return Case.of("choose/route/" + route, RequestPicks.class, "routed", SUBSET, ARRAY)
                .with("route", route);
    }

    private static Case lanes(int number) {
        return Case.of("choose/lanes/" + number, RequestPicks.class, "routed", "choose/route/canary")
                .with("route", "lane")
                .with("lanes", Integer.toString(number));
    }

    /** Creates a case in which instances report their load or reject calls. */
    private static Case informed(String strategy, boolean refusals) {
        String name = "choose/" + strategy;
        return Case.of(name + (refusals ? "/refusals" : "/load"), Picks.class, "choose", name)
                .with("strategy", strategy)
                .with("load", "true")
                .with("refusals", Boolean.toString(refusals));
    }
}
