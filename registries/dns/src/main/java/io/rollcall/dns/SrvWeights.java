package io.rollcall.dns;

import io.rollcall.model.ServiceInstance;
import java.util.List;

/**
 * Converts the priorities and weights of SRV records (RFC 2782) to Rollcall weights. The records with the best priority
 * share the traffic in proportion to their weights. These weights are scaled so that the highest is 10,000. Records
 * with a worse priority are backups and get weight 1. Backups therefore still receive a little traffic. To avoid that
 * traffic, define a route that matches the {@code priority} metadata and uses the backups as its fallback.
 */
final class SrvWeights {
    private static final int MAX_WEIGHT = 10_000;

    private final int bestPriority;
    private final int highestWeight;
    private final boolean allEqual;

    SrvWeights(List<Endpoint> endpoints) {
        this.bestPriority =
                endpoints.stream().mapToInt(Endpoint::priority).min().orElse(0);
        this.highestWeight = endpoints.stream()
                .filter(this::hasBestPriority)
                .mapToInt(Endpoint::weight)
                .max()
                .orElse(0);
        this.allEqual = endpoints.stream().allMatch(e -> hasBestPriority(e) && e.weight() == highestWeight);
    }

    private boolean hasBestPriority(Endpoint endpoint) {
        return endpoint.priority() == bestPriority;
    }

    /**
     * Returns the Rollcall weight, which is at least 1. In DNS, a record with weight 0 still gets a little traffic. In
     * Rollcall, weight 0 would mean no traffic at all.
     */
    int weight(Endpoint endpoint) {
        if (allEqual) {
            return ServiceInstance.DEFAULT_WEIGHT;
        }
        if (!hasBestPriority(endpoint)) {
            return 1;
        }
        return highestWeight == 0
                ? MAX_WEIGHT
                : Math.max(1, Math.round((float) MAX_WEIGHT * endpoint.weight() / highestWeight));
    }
}
