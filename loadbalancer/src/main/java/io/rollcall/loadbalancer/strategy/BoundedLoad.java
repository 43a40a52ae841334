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
    private static final int JUMPS = 16;
    private static final long STEP = 0x9e3779b97f4a7c15L;

    private final Candidate[] all;
    private final double[] shares;
    private final Randomness random;
    private final long refreshMask;
    private volatile long total;

    BoundedLoad(Members members, double factor, Randomness random) {
        this.all = members.all();
        this.shares = shares(members.weights(), factor);
        this.random = random;
        this.refreshMask = Integer.highestOneBit((members.size() + 3) / 4) - 1;
        this.total = sum(all);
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
        int home = placement.at(hash);
        if (all[home].load() == 0) {
            return home;
        }
        if ((random.nextLong() & refreshMask) == 0) {
            total = sum(all);
        }
        return hasRoom(home) ? home : walk(placement, hash);
    }

    /**
     * Returns whether instance {@code i} can take one more call. The test is equivalent to load + 1 ≤ ⌈share × (total +
     * 1)⌉, but needs no rounding.
     */
    boolean hasRoom(int i) {
        return all[i].load() < shares[i] * (total + 1);
    }

    private int walk(Placement placement, long hash) {
        long at = hash;
        for (int jump = 0; jump < JUMPS; jump++) {
            at = Hash.mix(at + STEP);
            int i = placement.at(at);
            if (hasRoom(i)) {
                return i;
            }
        }
        total = sum(all);
        return emptiest();
    }

    private int emptiest() {
        int best = 0;
        for (int i = 1; i < all.length; i++) {
            if (all[i].load() * shares[best] < all[best].load() * shares[i]) {
                best = i;
            }
        }
        return best;
    }

    /**
     * Returns the total load. For an instance that reports no load, this client's in-flight calls are counted instead.
     */
    static long sum(Candidate[] all) {
        long sum = 0;
        for (Candidate candidate : all) {
            sum += candidate.load();
        }
        return sum;
    }
}
