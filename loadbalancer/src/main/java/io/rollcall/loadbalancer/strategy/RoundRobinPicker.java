package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.Sequence;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Picks candidates in turn, optionally following a weighted schedule. A retry picks at random and does not advance the
 * round-robin position. To see why, consider two instances of which one is failing. If each retry took the healthy
 * instance's turn, every new call would start at the failing instance. This class is thread-safe.
 */
final class RoundRobinPicker implements Picker {
    private final Candidate[] members;
    private final int @Nullable [] schedule;
    private final int length;
    private final Sequence sequence;
    private final Randomness random;

    /**
     * Creates a picker that continues the rotation of the picker that it replaces. The first picker starts at a random
     * position.
     *
     * @param schedule the candidate index for each turn, or null to pick each candidate once per round
     */
    RoundRobinPicker(Candidates candidates, int @Nullable [] schedule) {
        this.members = candidates.toArray();
        this.schedule = schedule;
        this.length = schedule == null ? members.length : schedule.length;
        this.random = candidates.randomness();
        this.sequence = candidates.keep(Sequence.class, () -> new Sequence((int) random.nextLong()));
    }

    @Override
    public Candidate pick(RequestContext request) {
        return candidateAt(length == 1 ? 0 : sequence.next(length)); // one candidate needs no counter
    }

    @Override
    public Candidate peek(RequestContext request) {
        return candidateAt(sequence.peek(length));
    }

    @Override
    public @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
        RandomPicker randomPicker = unused -> candidateAt(random.nextInt(length));
        return randomPicker.pickOther(request, tried);
    }

    private Candidate candidateAt(int turn) {
        int[] order = schedule;
        return members[order == null ? turn : order[turn]];
    }
}
