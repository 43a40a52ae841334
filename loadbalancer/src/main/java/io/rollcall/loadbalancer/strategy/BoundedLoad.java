package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.random.Randomness;
import java.util.Arrays;

/**
 * Implements consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, 2018). An instance is full when
 * its in-flight calls exceed its fair share by a given factor. If instances report their load, calls from other clients
 * count too.
 *
 * <p>If a key's instance is full, the key is hashed again to find another instance (Chen, Coleman and Shrivastava,
 * 2019). The excess calls are thus spread over all instances, instead of going to the next instance on the ring. A
 * given key always tries the other instances in the same order.
 *
 * <p><em>Concurrency:</em> this class is lock-free. The total load of all instances is cached, and only some randomly
 * chosen picks recompute the total. On average, this costs a few reads per pick. With n instances, the cached total may
 * be about n picks out of date. With up to four instances, every pick recomputes the total.
 */
final class BoundedLoad {
    /** This load factor means that the load is not limited. */
    static final double OFF = Double.POSITIVE_INFINITY;

    private static final double MAX_FACTOR = 100;
    private static final int MAX_JUMPS = 16;
    private static final long STEP = 0x9e3779b97f4a7c15L;

    private final Candidate[] candidates;
    private final double[] shares;
    private final Randomness random;
    private final long refreshMask;
    private volatile long totalLoad;

    BoundedLoad(Members members, double factor, Randomness random) {
        this.candidates = members.candidates();
        this.shares = shares(members.weights(), factor);
        this.random = random;
        this.refreshMask = Integer.highestOneBit((members.size() + 3) / 4) - 1;
        this.totalLoad = sumLoads(candidates);
    }

    static double requireValidFactor(double factor) {
        if (!(factor > 1 && factor <= MAX_FACTOR)) {
            throw new IllegalArgumentException("boundedLoad: " + factor + " (expected: above 1, at most 100)");
        }
        return factor;
    }

    /** Returns each instance's maximum fraction of all in-flight calls. */
    static double[] shares(double[] weights, double factor) {
        double sum = Arrays.stream(weights).sum();
        return Arrays.stream(weights).map(weight -> factor * weight / sum).toArray();
    }

    /**
     * Returns the instance that owns {@code hash}. If that instance is full, rehashes to find one that has capacity.
     */
    int place(Placement placement, long hash) {
        int owner = placement.ownerOf(hash);
        if (candidates[owner].load() == 0) {
            return owner;
        }
        if ((random.nextLong() & refreshMask) == 0) {
            totalLoad = sumLoads(candidates);
        }
        return hasRoom(owner) ? owner : findAlternative(placement, hash);
    }

    /**
     * Returns whether instance {@code i} can take one more call. The test is equivalent to load + 1 ≤ ⌈share × (total +
     * 1)⌉, but needs no rounding.
     */
    boolean hasRoom(int i) {
        return candidates[i].load() < shares[i] * (totalLoad + 1);
    }

    private int findAlternative(Placement placement, long hash) {
        long probeHash = hash;
        for (int jump = 0; jump < MAX_JUMPS; jump++) {
            probeHash = Hash.mix(probeHash + STEP);
            int i = placement.ownerOf(probeHash);
            if (hasRoom(i)) {
                return i;
            }
        }
        totalLoad = sumLoads(candidates);
        return findLeastLoaded();
    }

    private int findLeastLoaded() {
        int bestIndex = 0;
        for (int i = 1; i < candidates.length; i++) {
            if (candidates[i].load() * shares[bestIndex] < candidates[bestIndex].load() * shares[i]) {
                bestIndex = i;
            }
        }
        return bestIndex;
    }

    /**
     * Returns the total load. For an instance that reports no load, this client's in-flight calls are counted instead.
     */
    static long sumLoads(Candidate[] candidates) {
        long sum = 0;
        for (Candidate candidate : candidates) {
            sum += candidate.load();
        }
        return sum;
    }
}
