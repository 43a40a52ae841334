package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.model.RequestContext;
import java.util.function.Predicate;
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
     * @param before a previous table that may speed up the build, or null
     */
    Placement build(Members members, @Nullable Object before);

    @Override
    default boolean hashesKeys() {
        return true;
    }

    @Override
    default Picker compile(Candidates candidates) {
        Members members = Members.of(candidates);
        TableCache kept = TableCache.of(candidates);
        Placement table =
                kept.get(Placement.class, this, members.ids(), members.weights(), () -> build(members, kept.latest()));
        return boundedLoad() == BoundedLoad.OFF
                ? new TablePicker(candidates, members.all(), table)
                : new BoundedPicker(
                        candidates,
                        members.all(),
                        table,
                        new BoundedLoad(members, boundedLoad(), candidates.randomness()));
    }

    /** Picks the instance that owns the request's key. */
    class TablePicker implements RandomPicker {
        final Candidates candidates;
        final Candidate[] all;
        final Placement table;

        TablePicker(Candidates candidates, Candidate[] all, Placement table) {
            this.candidates = candidates;
            this.all = all;
            this.table = table;
        }

        @Override
        public Candidate pick(RequestContext request) {
            return all[table.at(Placement.hash(request, candidates))];
        }

        @Override
        public @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
            String key = candidates.key(request);
            return key == null
                    ? RandomPicker.super.pickOther(request, tried)
                    : next(Hash.ofKey(key, Placement.SALT), tried);
        }

        @Nullable
        Candidate next(long hash, Predicate<Candidate> excluded) {
            int next = table.next(hash, i -> excluded.test(all[i]));
            return next < 0 ? null : all[next];
        }
    }

    /** Picks the instance that owns the request's key, or another instance if the owner has reached its load bound. */
    final class BoundedPicker extends TablePicker {
        private final BoundedLoad bound;

        BoundedPicker(Candidates candidates, Candidate[] all, Placement table, BoundedLoad bound) {
            super(candidates, all, table);
            this.bound = bound;
        }

        @Override
        public Candidate pick(RequestContext request) {
            return all[bound.place(table, Placement.hash(request, candidates))];
        }

        @Override
        @Nullable
        Candidate next(long hash, Predicate<Candidate> excluded) {
            int next = table.next(hash, i -> excluded.test(all[i]) || !bound.hasRoom(i));
            return next < 0 ? super.next(hash, excluded) : all[next];
        }
    }
}
