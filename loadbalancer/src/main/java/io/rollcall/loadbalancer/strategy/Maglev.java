package io.rollcall.loadbalancer.strategy;

import org.jspecify.annotations.Nullable;

/** Sends equal keys to the same instance, using a {@linkplain MaglevTable Maglev lookup table}. */
record Maglev(int tableSize, double boundedLoad) implements TableStrategy {
    Maglev(MaglevOptions options) {
        this(options.tableSize, options.boundedLoad);
    }

    @Override
    public String name() {
        return "maglev";
    }

    @Override
    public MaglevTable build(Members members, @Nullable Object previousTable) {
        return MaglevTable.of(members.ids(), members.weights(), tableSize);
    }
}
