package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.policy.Locality;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Computes the fraction of this client's traffic that goes to each zone. The algorithm is Envoy's zone-aware routing,
 * with instance weights as capacity.
 *
 * <p>Suppose that the local zone has the fraction c of the total capacity, and the fraction d of all callers. If c is
 * at least d, all traffic stays in the local zone. If c is less than d, only the fraction c / d of the traffic stays
 * local. The remaining traffic goes to the other zones in proportion to their spare capacity.
 */
public final class ZoneSpill {
    /** Shares below this value are treated as rounding errors. */
    private static final double EPSILON = 1e-9;

    private ZoneSpill() {}

    /**
     * Returns the positive traffic shares by zone, which add up to 1.
     *
     * @param locality the locality settings, which must be enabled
     * @param capacity the total weight in each zone. The sum must be positive.
     * @param callers the fraction of callers in each zone, or an empty map to assume an even distribution
     */
    public static Map<String, Double> shares(
            Locality locality, Map<String, Double> capacity, Map<String, Double> callers) {
        String own = Objects.requireNonNull(locality.zone());
        double all = capacity.values().stream().mapToDouble(Double::doubleValue).sum();
        Map<String, Double> demand = callers.isEmpty() ? evenly(own, capacity) : callers;
        double here = capacity.getOrDefault(own, 0.0) / all;
        double wanted = demand.getOrDefault(own, 0.0);
        if (here > 0 && here >= wanted) {
            return Map.of(own, 1.0);
        }
        Map<String, Double> shares = new LinkedHashMap<>();
        double stays = wanted > 0 ? here / wanted : 0;
        if (stays > 0) {
            shares.put(own, stays);
        }
        Map<String, Double> spare = spare(own, capacity, all, demand);
        double left = inOrder(1 - stays, wanted, locality.fallback(), spare, shares);
        inProportion(left, spare.isEmpty() ? others(own, capacity) : spare, shares);
        return shares;
    }

    /**
     * Assigns traffic to the fallback zones in order, each up to its spare capacity. Returns the fraction left over.
     */
    private static double inOrder(
            double rest, double wanted, List<String> order, Map<String, Double> spare, Map<String, Double> shares) {
        double unit = wanted > 0 ? wanted : 1;
        double left = rest;
        for (String zone : order) {
            double takes = Math.min(left, spare.getOrDefault(zone, 0.0) / unit);
            if (takes > 0) {
                shares.merge(zone, takes, Double::sum);
                left -= takes;
            }
            spare.remove(zone);
        }
        return left;
    }

    private static void inProportion(double rest, Map<String, Double> by, Map<String, Double> shares) {
        double sum = by.values().stream().mapToDouble(Double::doubleValue).sum();
        if (rest > EPSILON && sum > 0) {
            by.forEach((zone, part) -> shares.merge(zone, rest * part / sum, Double::sum));
        }
    }

    /** Returns the capacity that each remote zone has left after serving its local callers. */
    private static Map<String, Double> spare(
            String own, Map<String, Double> capacity, double all, Map<String, Double> demand) {
        Map<String, Double> spare = new TreeMap<>();
        capacity.forEach((zone, weight) -> {
            double over = weight / all - demand.getOrDefault(zone, 0.0);
            if (!zone.equals(own) && over > EPSILON) {
                spare.put(zone, over);
            }
        });
        return spare;
    }

    /**
     * Returns the capacity of each remote zone. If no zone has spare capacity, excess traffic is split by these values.
     */
    private static Map<String, Double> others(String own, Map<String, Double> capacity) {
        Map<String, Double> others = new TreeMap<>(capacity);
        others.remove(own);
        return others;
    }

    private static Map<String, Double> evenly(String own, Map<String, Double> capacity) {
        int zones = capacity.containsKey(own) ? capacity.size() : capacity.size() + 1;
        Map<String, Double> even = new TreeMap<>();
        capacity.keySet().forEach(zone -> even.put(zone, 1.0 / zones));
        even.put(own, 1.0 / zones);
        return even;
    }
}
