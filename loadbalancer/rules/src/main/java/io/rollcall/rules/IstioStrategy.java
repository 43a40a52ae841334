package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.MaglevOptions;
import io.rollcall.loadbalancer.strategy.RingHashOptions;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import java.util.List;
import java.util.function.IntConsumer;

/** Reads the strategy and the hash key of a loadBalancer setting. */
final class IstioStrategy {
    private static final List<String> HASH_KEY_SOURCES =
            List.of("httpHeaderName", "httpQueryParameterName", "httpCookie", "useSourceIp");

    private IstioStrategy() {}

    static void read(Fields loadBalancer, ServicePolicy.Builder policy) {
        if (loadBalancer.has("simple") && loadBalancer.has("consistentHash")) {
            loadBalancer.reportProblemAt("simple", "conflicts with consistentHash (expected: one of them)");
        }
        loadBalancer.read("simple", value -> readSimpleStrategy(value, policy));
        loadBalancer.readMapping("consistentHash", hash -> {
            readHashKey(hash, policy);
            policy.strategy(readHashStrategy(hash));
        });
    }

    private static void readSimpleStrategy(Value value, ServicePolicy.Builder policy) {
        value.text(name -> {
            switch (name) {
                case "LEAST_REQUEST", "LEAST_CONN", "UNSPECIFIED" -> policy.strategy(Strategies.leastRequest());
                // Envoy's round-robin also uses weights.
                case "ROUND_ROBIN" -> policy.strategy(Strategies.smoothWeightedRoundRobin());
                case "RANDOM" -> policy.strategy(Strategies.random());
                default ->
                    value.reportExpected("LEAST_REQUEST, ROUND_ROBIN, RANDOM or LEAST_CONN; others are not supported");
            }
        });
    }

    private static void readHashKey(Fields hash, ServicePolicy.Builder policy) {
        if (HASH_KEY_SOURCES.stream().filter(hash::has).count() != 1) {
            String problem = "exactly one of the keys " + HASH_KEY_SOURCES
                    + " is required, and only the first two are supported";
            hash.owner().reportProblem(problem);
        }
        hash.read("httpHeaderName", v -> v.text(policy::hashKey));
        hash.read("httpQueryParameterName", v -> v.text(name -> policy.hashKey(RequestContext.QUERY_PREFIX + name)));
        hash.rejectKey("httpCookie", "Rollcall does not set cookies; use httpHeaderName");
        hash.rejectKey("useSourceIp", "all calls from a client have the same source IP; use httpHeaderName");
    }

    private static Strategy readHashStrategy(Fields hash) {
        if (hash.has("maglev")) {
            hash.rejectKey("ringHash", "ringHash conflicts with maglev; remove one of them");
            return Strategies.maglev(options -> hash.readMapping("maglev", maglev -> readTableSize(maglev, options)));
        }
        return Strategies.ringHash(options -> {
            // Istio accepts the size in two places. The size under ringHash takes precedence.
            readMinimumRingSize(hash, options);
            hash.readMapping("ringHash", ringHash -> readMinimumRingSize(ringHash, options));
        });
    }

    private static void readTableSize(Fields maglev, MaglevOptions options) {
        maglev.read("tableSize", v -> v.integer(1, MaglevOptions.MAX_TABLE_SIZE, options::tableSize));
    }

    /** Reads the minimum ring size, and raises the maximum ring size if necessary. */
    private static void readMinimumRingSize(Fields fields, RingHashOptions options) {
        IntConsumer setter = size -> options.points(size, Math.max(size, RingHashOptions.DEFAULT_MAX_POINTS));
        fields.read("minimumRingSize", v -> v.integer(1, RingHashOptions.MAX_POINTS, setter));
    }
}
