package io.rollcall.benchmarks.simulator.random;

import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Textbook round robin or least-request for one caller. The built-in strategies are no substitute, because they avoid
 * overloaded instances even without outlier detection. This class is not thread-safe.
 */
final class PlainStrategy implements Strategy {
    private final Contender contender;
    private final SplittableRandom random;
    /** Gives each caller its own order of the instances. */
    private final Map<String, Long> ranks = new HashMap<>();

    private int nextIndex;

    PlainStrategy(Contender contender, SplittableRandom random) {
        this.contender = contender;
        this.random = random;
    }

    @Override
    public String name() {
        return contender.label();
    }

    @Override
    public Picker compile(Candidates candidates) {
        List<Candidate> orderedCandidates = candidates.list().stream()
                .sorted(Comparator.comparingLong(this::rankOf))
                .toList();
        return request -> contender == Contender.PLAIN_ROUND_ROBIN
                ? orderedCandidates.get(nextIndex++ % orderedCandidates.size())
                : drawCandidate(orderedCandidates);
    }

    private long rankOf(Candidate candidate) {
        return ranks.computeIfAbsent(candidate.instance().id(), id -> random.nextLong());
    }

    private Candidate drawCandidate(List<Candidate> candidates) {
        int size = candidates.size();
        int index = random.nextInt(size);
        Candidate first = candidates.get(index);
        if (size == 1) {
            return first;
        }
        Candidate second = candidates.get((index + 1 + random.nextInt(size - 1)) % size);
        return second.inFlight() < first.inFlight() ? second : first;
    }
}
