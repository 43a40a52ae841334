package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.model.RequestContext;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A hashing strategy that uses a precomputed {@link Placement}. The table is rebuilt only when the instances or their
 * weights change.
 */
interface TableStrategy extends Strategy {

    /** Returns the bounded load factor, or {@link BoundedLoad#OFF}. */
    double boundedLoad();

    /**
     * Builds the table. The result depends only on {@code members} and this strategy's options.
     *
     * @param previousTable a previous table that may speed up the build, or null
     */
    Placement build(Members members, @Nullable Object previousTable);

    @Override
    default boolean hashesKeys() {
        return true;
    }

    @Override
    default Picker compile(Candidates candidates) {
        Members members = Members.of(candidates);
        TableCache cache = TableCache.of(candidates);
        Placement table = cache.get(
                Placement.class, this, members.ids(), members.weights(), () -> build(members, cache.latestTable()));
        return boundedLoad() == BoundedLoad.OFF
                ? new TablePicker(candidates, members.candidates(), table)
                : new BoundedPicker(
                        candidates,
                        members.candidates(),
                        table,
                        new BoundedLoad(members, boundedLoad(), candidates.randomness()));
    }

    /** Picks the instance that owns the request's key. */
    class TablePicker implements RandomPicker {
        final Candidates candidates;
        final Candidate[] members;
        final Placement table;

        TablePicker(Candidates candidates, Candidate[] members, Placement table) {
            this.candidates = candidates;
            this.members = members;
            this.table = table;
        }

        @Override
        public Candidate pick(RequestContext request) {
            return members[table.ownerOf(Placement.hash(request, candidates))];
        }

        @Override
        public @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
            String key = candidates.key(request);
            return key == null
                    ? RandomPicker.super.pickOther(request, tried)
                    : nextCandidate(Hash.ofKey(key, Placement.SALT), tried);
        }

        @Nullable
        Candidate nextCandidate(long hash, Predicate<Candidate> excluded) {
            int index = findNextOwner(hash, i -> excluded.test(members[i]));
            return index < 0 ? null : members[index];
        }

        /** Tests the members first, because the table would search all of its slots if every member is excluded. */
        int findNextOwner(long hash, IntPredicate excluded) {
            return IntStream.range(0, members.length).allMatch(excluded) ? -1 : table.nextOwner(hash, excluded);
        }
    }

    /** Picks the instance that owns the request's key, or another instance if the owner has reached its load bound. */
    final class BoundedPicker extends TablePicker {
        private final BoundedLoad loadLimit;

        BoundedPicker(Candidates candidates, Candidate[] members, Placement table, BoundedLoad loadLimit) {
            super(candidates, members, table);
            this.loadLimit = loadLimit;
        }

        @Override
        public Candidate pick(RequestContext request) {
            return members[loadLimit.place(table, Placement.hash(request, candidates))];
        }

        @Override
        @Nullable
        Candidate nextCandidate(long hash, Predicate<Candidate> excluded) {
            int index = findNextOwner(hash, i -> excluded.test(members[i]) || !loadLimit.hasRoom(i));
            return index < 0 ? super.nextCandidate(hash, excluded) : members[index];
        }
    }
}
