package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.MaglevOptions;
import io.rollcall.loadbalancer.strategy.RingHashOptions;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import java.util.List;
import java.util.function.Consumer;

/** Reads the strategy and the hash key of a loadBalancer setting. */
final class IstioStrategy {
    private static final List<String> KEYS =
            List.of("httpHeaderName", "httpQueryParameterName", "httpCookie", "useSourceIp");

    private IstioStrategy() {}

    static void read(Fields loadBalancer, ServicePolicy.Builder to) {
        if (loadBalancer.has("simple") && loadBalancer.has("consistentHash")) {
            loadBalancer.problemAt("simple", "conflicts with consistentHash (expected: one of them)");
        }
        loadBalancer
                .read("simple", value -> value.text(name -> simple(value, name, to)))
                .read("consistentHash", value -> value.fields(hash -> consistentHash(hash, to)));
    }

    /**
     * Reads Istio's {@code simple} setting. {@code ROUND_ROBIN} becomes smooth weighted round-robin, because Envoy's
     * round-robin also uses weights.
     */
    private static void simple(Value value, String name, ServicePolicy.Builder to) {
        switch (name) {
            case "LEAST_REQUEST", "LEAST_CONN", "UNSPECIFIED" -> to.strategy(Strategies.leastRequest());
            case "ROUND_ROBIN" -> to.strategy(Strategies.smoothWeightedRoundRobin());
            case "RANDOM" -> to.strategy(Strategies.random());
            default ->
                value.reportExpected("LEAST_REQUEST, ROUND_ROBIN, RANDOM or LEAST_CONN; others are not supported");
        }
    }

    private static void consistentHash(Fields hash, ServicePolicy.Builder to) {
        if (KEYS.stream().filter(hash::has).count() != 1) {
            hash.owner()
                    .problem("exactly one of the keys " + KEYS + " is required, and only the first two are supported");
        }
        hash.read("httpHeaderName", v -> v.text(to::hashKey))
                .read("httpQueryParameterName", v -> v.text(name -> to.hashKey(RequestContext.QUERY_PREFIX + name)))
                .rejectKey("httpCookie", "Rollcall does not set cookies; use httpHeaderName")
                .rejectKey("useSourceIp", "all calls from a client have the same source IP; use httpHeaderName");
        if (hash.has("maglev")) {
            hash.rejectKey("ringHash", "ringHash conflicts with maglev; remove one of them");
            maglev(hash, to);
        } else {
            ringHash(hash, to);
        }
    }

    private static void maglev(Fields hash, ServicePolicy.Builder to) {
        to.strategy(Strategies.maglev(options -> hash.read(
                "maglev",
                v -> v.fields(maglev -> maglev.read(
                        "tableSize", size -> size.integer(1, MaglevOptions.MAX_TABLE_SIZE, options::tableSize))))));
    }

    /** Reads the minimum ring size, and raises the maximum ring size if necessary. */
    private static void ringHash(Fields hash, ServicePolicy.Builder to) {
        to.strategy(Strategies.ringHash(options -> {
            Consumer<Value> points = size -> size.integer(
                    1,
                    RingHashOptions.MAX_POINTS,
                    n -> options.points(n, Math.max(n, RingHashOptions.DEFAULT_MAX_POINTS)));
            hash.read("minimumRingSize", points)
                    .read("ringHash", v -> v.fields(ring -> ring.read("minimumRingSize", points)));
        }));
    }
}
