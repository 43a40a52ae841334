package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.loadbalancer.internal.algorithm.Schedule;
import java.util.function.IntPredicate;

/**
 * A Maglev lookup table (Eisenbud et al., 2016). The table has a prime number of slots. The instances take turns
 * claiming slots, and each instance tries the slots in a different order. The turns come from a weighted
 * {@linkplain Schedule schedule}, so each instance owns slots in proportion to its weight. A lookup is a single array
 * read.
 */
final class MaglevTable implements Placement {
    private static final long OTHER = 0x9e3779b97f4a7c15L;

    private final int[] slots;

    private MaglevTable(int[] slots) {
        this.slots = slots;
    }

    /** Builds a table with {@code size} slots. The size must be a prime. */
    static MaglevTable of(String[] ids, double[] weights, int size) {
        int[] next = new int[ids.length];
        int[] skip = new int[ids.length];
        for (int i = 0; i < ids.length; i++) {
            long hash = Hash.of(ids[i]);
            next[i] = Hash.below(hash, size);
            skip[i] = Hash.below(Hash.mix(hash + OTHER), size - 1) + 1;
        }
        int[] slots = new int[size];
        boolean[] taken = new boolean[size];
        int[] round = Schedule.of(weights);
        for (int filled = 0, turn = 0; filled < size; filled++) {
            int member = round[turn];
            turn = turn + 1 < round.length ? turn + 1 : 0;
            int slot = next[member];
            while (taken[slot]) {
                slot = step(slot, skip[member], size);
            }
            taken[slot] = true;
            slots[slot] = member;
            next[member] = step(slot, skip[member], size);
        }
        return new MaglevTable(slots);
    }

    @Override
    public int at(long hash) {
        return slots[Hash.below(hash, slots.length)];
    }

    /**
     * Finds another instance for a retry, by scanning the slots after the key's slot. Adjacent slots belong to
     * unrelated instances, so the retries of different keys go to different instances.
     */
    @Override
    public int next(long hash, IntPredicate excluded) {
        int first = Hash.below(hash, slots.length);
        for (int step = 0; step < slots.length; step++) {
            int member = slots[(first + step) % slots.length];
            if (!excluded.test(member)) {
                return member;
            }
        }
        return -1;
    }

    private static int step(int slot, int skip, int size) {
        int next = slot + skip;
        return next < size ? next : next - size;
    }
}
