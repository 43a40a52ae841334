package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.policy.InstancesPerCaller;
import io.rollcall.model.ServiceInstance;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The instances of the calling service, used for zone-aware routing and subsetting. This record is immutable.
 *
 * @param ids the sorted ids of the callers, or an empty list if they are unknown
 * @param zoneShares the fraction of callers in each zone, or an empty map if the zones are unknown
 */
public record CallerFleet(List<String> ids, Map<String, Double> zoneShares) {
    public static final CallerFleet UNKNOWN = new CallerFleet(List.of(), Map.of());
    /** Instances are assigned evenly only up to this many caller-instance pairs. That computation takes about 20 ms. */
    private static final long MAX_PAIRS = 4_000_000;
    /** The number of callers per instance is limited to this multiple of the average. */
    private static final double MAX_LOAD = 1.05;

    public static CallerFleet of(List<ServiceInstance> fleet) {
        if (fleet.isEmpty()) {
            return UNKNOWN;
        }
        List<ServiceInstance> placed =
                fleet.stream().filter(caller -> caller.zone() != null).toList();
        Map<String, Double> shares = placed.stream()
                .collect(Collectors.groupingBy(
                        caller -> String.valueOf(caller.zone()),
                        TreeMap::new,
                        Collectors.summingDouble(caller -> 1.0 / placed.size())));
        return new CallerFleet(fleet.stream().map(ServiceInstance::id).sorted().toList(), shares);
    }

    /** Returns the instances that this caller uses. */
    public List<TrackedCandidate> subset(List<TrackedCandidate> candidates, InstancesPerCaller instancesPerCaller) {
        String caller = instancesPerCaller.caller();
        if (caller == null || candidates.size() <= instancesPerCaller.size()) {
            return candidates;
        }
        boolean known = ids.contains(caller);
        return known && (long) ids.size() * candidates.size() <= MAX_PAIRS
                ? fairShare(candidates, caller, instancesPerCaller.size())
                : nearest(candidates, caller, instancesPerCaller.size());
    }

    /**
     * Selects instances by rendezvous hashing, as in gRPC A68. This method needs no knowledge of other callers, and few
     * assignments change when an instance joins or leaves. However, the number of callers per instance varies randomly.
     */
    private static List<TrackedCandidate> nearest(List<TrackedCandidate> candidates, String caller, int size) {
        long seed = Hash.of(caller);
        return candidates.stream()
                .sorted(Comparator.comparingLong((TrackedCandidate c) ->
                                Hash.mix(seed ^ Hash.of(c.instance().id())))
                        .reversed())
                .limit(size)
                .toList();
    }

    /**
     * Selects instances by rendezvous hashing with bounded load. Callers choose in a fixed order and skip instances
     * that already have enough callers. Every caller computes the same assignment.
     */
    private List<TrackedCandidate> fairShare(List<TrackedCandidate> candidates, String own, int size) {
        int n = candidates.size();
        int most = (int) Math.ceil(MAX_LOAD * ids.size() * size / n);
        int[] load = new int[n];
        long[] hashes =
                candidates.stream().mapToLong(c -> Hash.of(c.instance().id())).toArray();
        for (String caller : ids) {
            int[] chosen = choose(Hash.of(caller), hashes, load, most, size);
            if (caller.equals(own)) {
                return Arrays.stream(chosen).sorted().mapToObj(candidates::get).toList();
            }
        }
        throw new IllegalStateException("caller: " + own + " (expected: one of the fleet)");
    }

    private static int[] choose(long seed, long[] hashes, int[] load, int most, int size) {
        long[] best = new long[size];
        int[] chosen = new int[size];
        int filled = 0;
        for (int round = 0; filled < size; round++) {
            // If too few instances were below the load limit, the second round ignores that limit.
            for (int i = 0; i < hashes.length; i++) {
                if (load[i] < most || round > 0) {
                    filled = insert(best, chosen, filled, Hash.mix(seed ^ hashes[i]), i);
                }
            }
        }
        for (int i : chosen) {
            load[i]++;
        }
        return chosen;
    }

    /** Inserts a hash into {@code best}, which holds the highest hashes in descending order. */
    private static int insert(long[] best, int[] chosen, int filled, long hash, int index) {
        int at = filled;
        while (at > 0 && best[at - 1] < hash) {
            at--;
        }
        boolean there = at > 0 && chosen[at - 1] == index && best[at - 1] == hash;
        if (there || at == best.length) {
            return filled;
        }
        int last = Math.min(filled, best.length - 1);
        System.arraycopy(best, at, best, at + 1, last - at);
        System.arraycopy(chosen, at, chosen, at + 1, last - at);
        best[at] = hash;
        chosen[at] = index;
        return Math.min(filled + 1, best.length);
    }
}
