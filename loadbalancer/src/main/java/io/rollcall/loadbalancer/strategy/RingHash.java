package io.rollcall.loadbalancer.strategy;

import org.jspecify.annotations.Nullable;

/** Sends equal keys to the same instance, using a {@linkplain HashRing consistent hash ring}. */
record RingHash(int minPoints, int maxPoints, double boundedLoad) implements TableStrategy {
    RingHash(RingHashOptions options) {
        this(options.minPoints, options.maxPoints, options.boundedLoad);
    }

    @Override
    public String name() {
        return "ring-hash";
    }

    @Override
    public HashRing build(Members members, @Nullable Object previousTable) {
        return HashRing.of(members.ids(), members.weights(), minPoints, maxPoints, previousTable);
    }
}
