package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.policy.InstancesPerCaller;
import io.rollcall.model.ServiceInstance;
import java.util.Arrays;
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
    /**
     * The limit on the number of callers multiplied by the number of instances. Up to this limit, callers are spread
     * evenly over the instances, which takes at most about 20 ms. Above the limit, each caller ignores the other
     * callers.
     */
    private static final long MAX_PAIRS = 4_000_000;
    /** An instance is assigned at most this multiple of the average number of callers. */
    private static final double MAX_LOAD = 1.05;

    public static CallerFleet of(List<ServiceInstance> fleet) {
        List<ServiceInstance> placed =
                fleet.stream().filter(caller -> caller.zone() != null).toList();
        Map<String, Double> shares = placed.stream()
                .collect(Collectors.groupingBy(
                        caller -> String.valueOf(caller.zone()),
                        TreeMap::new,
                        Collectors.summingDouble(caller -> 1.0 / placed.size())));
        return new CallerFleet(fleet.stream().map(ServiceInstance::id).sorted().toList(), shares);
    }

    /**
     * Returns the subset of {@code candidates} to which this caller sends its calls. A caller chooses its instances by
     * rendezvous hashing, as in gRPC A68. When an instance joins or leaves, most callers therefore keep their
     * instances.
     *
     * <p>With hashing alone, some instances get more callers than others by chance. If the callers are known, this
     * method first simulates the choices of the callers with a lower id. Each caller skips the instances that already
     * have enough callers. Every caller runs the same simulation and gets the same result.
     */
    public List<TrackedCandidate> subset(List<TrackedCandidate> candidates, InstancesPerCaller instancesPerCaller) {
        String caller = instancesPerCaller.caller();
        int size = instancesPerCaller.size();
        int n = candidates.size();
        if (caller == null || n <= size) {
            return candidates;
        }
        int callersBefore = (long) ids.size() * n <= MAX_PAIRS ? ids.indexOf(caller) : 0;
        int most = Math.max(1, (int) Math.ceil(MAX_LOAD * ids.size() * size / n));
        int[] load = new int[n];
        long[] hashes =
                candidates.stream().mapToLong(c -> Hash.of(c.instance().id())).toArray();
        for (int i = 0; i < callersBefore; i++) {
            choose(Hash.of(ids.get(i)), hashes, load, most, size);
        }
        int[] chosen = choose(Hash.of(caller), hashes, load, most, size);
        return Arrays.stream(chosen).sorted().mapToObj(candidates::get).toList();
    }

    /**
     * Returns the indices of the instances with the highest scores for one caller, and adds the caller to their load.
     */
    private static int[] choose(long seed, long[] hashes, int[] load, int most, int size) {
        long[] best = new long[size];
        int[] chosen = new int[size];
        int filled = 0;
        for (int round = 0; filled < size; round++) {
            // The first pass skips instances that have enough callers. If that leaves too few, a second pass includes
            // them.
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
