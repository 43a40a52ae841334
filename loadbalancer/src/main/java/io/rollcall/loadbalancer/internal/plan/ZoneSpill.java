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
        String localZone = Objects.requireNonNull(locality.zone());
        double totalCapacity =
                capacity.values().stream().mapToDouble(Double::doubleValue).sum();
        Map<String, Double> demand = callers.isEmpty() ? assumeEvenDemand(localZone, capacity) : callers;
        double localCapacity = capacity.getOrDefault(localZone, 0.0) / totalCapacity;
        double localDemand = demand.getOrDefault(localZone, 0.0);
        if (localCapacity > 0 && localCapacity >= localDemand) {
            return Map.of(localZone, 1.0);
        }
        Map<String, Double> shares = new LinkedHashMap<>();
        double localShare = localDemand > 0 ? localCapacity / localDemand : 0;
        if (localShare > 0) {
            shares.put(localZone, localShare);
        }
        Map<String, Double> spareCapacity = computeSpareCapacity(localZone, capacity, totalCapacity, demand);
        double remainingShare = spillInOrder(1 - localShare, localDemand, locality.fallback(), spareCapacity, shares);
        spillProportionally(
                remainingShare, spareCapacity.isEmpty() ? remoteCapacity(localZone, capacity) : spareCapacity, shares);
        return shares;
    }

    /**
     * Assigns traffic to the fallback zones in order, each up to its spare capacity. Returns the fraction left over.
     */
    private static double spillInOrder(
            double excessShare,
            double localDemand,
            List<String> fallbackZones,
            Map<String, Double> spareCapacity,
            Map<String, Double> shares) {
        double unit = localDemand > 0 ? localDemand : 1;
        double remainingShare = excessShare;
        for (String zone : fallbackZones) {
            double share = Math.min(remainingShare, spareCapacity.getOrDefault(zone, 0.0) / unit);
            if (share > 0) {
                shares.merge(zone, share, Double::sum);
                remainingShare -= share;
            }
            spareCapacity.remove(zone);
        }
        return remainingShare;
    }

    private static void spillProportionally(
            double excessShare, Map<String, Double> weights, Map<String, Double> shares) {
        double sum = weights.values().stream().mapToDouble(Double::doubleValue).sum();
        if (excessShare > EPSILON && sum > 0) {
            weights.forEach((zone, weight) -> shares.merge(zone, excessShare * weight / sum, Double::sum));
        }
    }

    /** Returns the capacity that each remote zone has left after serving its local callers. */
    private static Map<String, Double> computeSpareCapacity(
            String localZone, Map<String, Double> capacity, double totalCapacity, Map<String, Double> demand) {
        Map<String, Double> spareCapacity = new TreeMap<>();
        capacity.forEach((zone, weight) -> {
            double surplus = weight / totalCapacity - demand.getOrDefault(zone, 0.0);
            if (!zone.equals(localZone) && surplus > EPSILON) {
                spareCapacity.put(zone, surplus);
            }
        });
        return spareCapacity;
    }

    /**
     * Returns the capacity of each remote zone. If no zone has spare capacity, excess traffic is split by these values.
     */
    private static Map<String, Double> remoteCapacity(String localZone, Map<String, Double> capacity) {
        Map<String, Double> remoteCapacity = new TreeMap<>(capacity);
        remoteCapacity.remove(localZone);
        return remoteCapacity;
    }

    private static Map<String, Double> assumeEvenDemand(String localZone, Map<String, Double> capacity) {
        int zones = capacity.containsKey(localZone) ? capacity.size() : capacity.size() + 1;
        Map<String, Double> demand = new TreeMap<>();
        capacity.keySet().forEach(zone -> demand.put(zone, 1.0 / zones));
        demand.put(localZone, 1.0 / zones);
        return demand;
    }
}
