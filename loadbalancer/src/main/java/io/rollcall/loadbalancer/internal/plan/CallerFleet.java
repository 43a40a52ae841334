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
        List<ServiceInstance> zonedCallers =
                fleet.stream().filter(caller -> caller.zone() != null).toList();
        Map<String, Double> shares = zonedCallers.stream()
                .collect(Collectors.groupingBy(
                        caller -> String.valueOf(caller.zone()),
                        TreeMap::new,
                        Collectors.summingDouble(caller -> 1.0 / zonedCallers.size())));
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
        int precedingCallers = (long) ids.size() * n <= MAX_PAIRS ? ids.indexOf(caller) : 0;
        int maxLoad = Math.max(1, (int) Math.ceil(MAX_LOAD * ids.size() * size / n));
        int[] load = new int[n];
        long[] hashes =
                candidates.stream().mapToLong(c -> Hash.of(c.instance().id())).toArray();
        for (int i = 0; i < precedingCallers; i++) {
            assignInstances(Hash.of(ids.get(i)), hashes, load, maxLoad, size);
        }
        int[] indices = assignInstances(Hash.of(caller), hashes, load, maxLoad, size);
        return Arrays.stream(indices).sorted().mapToObj(candidates::get).toList();
    }

    /**
     * Returns the indices of the instances with the highest scores for one caller, and adds the caller to their load.
     */
    private static int[] assignInstances(long seed, long[] hashes, int[] load, int maxLoad, int size) {
        long[] topScores = new long[size];
        int[] indices = new int[size];
        int count = 0;
        for (int round = 0; count < size; round++) {
            // The first pass skips instances that have enough callers. If that leaves too few, a second pass includes
            // them.
            for (int i = 0; i < hashes.length; i++) {
                if (load[i] < maxLoad || round > 0) {
                    count = insertScore(topScores, indices, count, Hash.mix(seed ^ hashes[i]), i);
                }
            }
        }
        for (int i : indices) {
            load[i]++;
        }
        return indices;
    }

    /** Inserts a hash into {@code topScores}, which holds the highest hashes in descending order. */
    private static int insertScore(long[] topScores, int[] indices, int count, long hash, int index) {
        int position = count;
        while (position > 0 && topScores[position - 1] < hash) {
            position--;
        }
        boolean isPresent = position > 0 && indices[position - 1] == index && topScores[position - 1] == hash;
        if (isPresent || position == topScores.length) {
            return count;
        }
        int lastIndex = Math.min(count, topScores.length - 1);
        System.arraycopy(topScores, position, topScores, position + 1, lastIndex - position);
        System.arraycopy(indices, position, indices, position + 1, lastIndex - position);
        topScores[position] = hash;
        indices[position] = index;
        return Math.min(count + 1, topScores.length);
    }
}
