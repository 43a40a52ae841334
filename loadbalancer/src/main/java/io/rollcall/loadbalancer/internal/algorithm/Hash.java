package io.rollcall.loadbalancer.internal.algorithm;

/** Hash functions that return the same values on every machine and in every run. */
public final class Hash {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private Hash() {}

    /** Returns a 64-bit hash of {@code text}, computed with FNV-1a and then {@link #mix}. */
    public static long of(CharSequence text) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return mix(hash);
    }

    /**
     * Returns a 64-bit hash of a request key. The hash is based on {@link String#hashCode()}, which is cached and is
     * the same on every JVM. Keys with equal hash codes therefore collide. Different salts give independent hashes.
     */
    public static long ofKey(String key, long salt) {
        return mix(key.hashCode() + salt);
    }

    /** Mixes the input into all 64 bits, using the SplitMix64 finalizer. */
    public static long mix(long bits) {
        long z = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    /** Maps a uniform hash to a uniform number from 0 to {@code bound - 1}. */
    public static int below(long hash, int bound) {
        return (int) (((hash >>> 32) * bound) >>> 32);
    }
}
