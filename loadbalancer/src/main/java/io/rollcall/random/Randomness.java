package io.rollcall.random;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A source of random numbers. Implementations must be thread-safe.
 *
 * @since 0.1
 */
@FunctionalInterface
public interface Randomness {

    /** Returns 64 uniformly distributed random bits. */
    long nextLong();

    /** Returns a random number from 0 to {@code bound - 1}. The bias is less than {@code bound / 2^32}. */
    default int nextInt(int bound) {
        return (int) (((nextLong() >>> 32) * bound) >>> 32);
    }

    /** Returns a random number from 0 (inclusive) to 1 (exclusive). */
    default double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    /** Returns a source that uses a separate generator for each thread, to avoid contention. */
    static Randomness perThread() {
        return () -> ThreadLocalRandom.current().nextLong();
    }

    /** Returns a reproducible source for the given seed. The algorithm is SplitMix64 (Steele, Lea and Flood). */
    static Randomness seeded(long seed) {
        AtomicLong state = new AtomicLong(seed);
        return () -> {
            long z = state.addAndGet(0x9e3779b97f4a7c15L);
            z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
            z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
            return z ^ (z >>> 31);
        };
    }
}
