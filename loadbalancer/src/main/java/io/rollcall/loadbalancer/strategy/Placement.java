package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.model.RequestContext;
import java.util.function.IntPredicate;

/** Maps hashes to instances. Implementations are immutable and thread-safe. */
interface Placement {
    /**
     * The salt for hashing keys. Sticky traffic splits hash the same keys, and must use a different salt. With the same
     * salt, each destination would see only a narrow range of hashes, and would use only a few of its instances.
     */
    long SALT = 0x9e3779b97f4a7c15L;

    /** Returns the index of the instance that owns {@code hash}. */
    int ownerOf(long hash);

    /**
     * Returns the index of the best instance for {@code hash} that is not excluded, or -1 if all are excluded. The
     * result is deterministic for each hash.
     */
    int nextOwner(long hash, IntPredicate excluded);

    /** Returns the hash of the request's key, or a random value if the request has no key. */
    static long hash(RequestContext request, Candidates candidates) {
        String key = candidates.key(request);
        return key == null ? candidates.randomness().nextLong() : Hash.ofKey(key, SALT);
    }
}
