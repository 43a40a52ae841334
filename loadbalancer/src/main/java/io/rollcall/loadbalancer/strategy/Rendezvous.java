package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.model.RequestContext;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends each key to the instance with the highest hash score for that key (Thaler and Ravishankar, 1998). With weight w
 * and hash h, the score is −w / ln h (Schindelhauer and Schomaker, 2005). When an instance leaves, only that instance's
 * keys are reassigned. Each pick visits every instance, so this strategy suits up to about 100 instances.
 */
record Rendezvous(double boundedLoad) implements Strategy {
    @Override
    public String name() {
        return "rendezvous";
    }

    @Override
    public boolean hashesKeys() {
        return true;
    }

    @Override
    public Picker compile(Candidates candidates) {
        return new HighestScorePicker(Members.of(candidates), candidates, boundedLoad);
    }

    private static final class HighestScorePicker implements RandomPicker {
        private static final Predicate<Candidate> NONE = candidate -> false;

        private final Candidate[] sortedCandidates;
        private final long[] seeds;
        private final double[] weights;
        private final boolean equalWeights;
        private final Candidates candidates;
        private final double[] shares;

        HighestScorePicker(Members members, Candidates candidates, double boundedLoad) {
            this.sortedCandidates = members.candidates();
            this.seeds = Arrays.stream(members.ids()).mapToLong(Hash::of).toArray();
            this.weights = members.weights();
            this.equalWeights = candidates.equalWeights();
            this.candidates = candidates;
            this.shares =
                    boundedLoad == BoundedLoad.OFF ? new double[0] : BoundedLoad.shares(members.weights(), boundedLoad);
        }

        @Override
        public Candidate pick(RequestContext request) {
            long hash = Placement.hash(request, candidates);
            if (shares.length > 0) {
                return pickWithinLoadLimit(hash);
            }
            return sortedCandidates[equalWeights ? findHighestScore(hash) : findHighestScore(hash, NONE)];
        }

        @Override
        public @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
            String key = candidates.key(request);
            if (key == null) {
                return RandomPicker.super.pickOther(request, tried);
            }
            int bestIndex = findHighestScore(Hash.ofKey(key, Placement.SALT), tried);
            return bestIndex < 0 ? null : sortedCandidates[bestIndex];
        }

        private int findHighestScore(long hash) {
            int bestIndex = 0;
            long maxScore = -1;
            for (int i = 0; i < seeds.length; i++) {
                long score = Hash.mix(hash ^ seeds[i]) >>> 1;
                if (score > maxScore) {
                    maxScore = score;
                    bestIndex = i;
                }
            }
            return bestIndex;
        }

        /** Returns the index of the untried candidate with the highest weighted score, or −1 if all were tried. */
        private int findHighestScore(long hash, Predicate<Candidate> tried) {
            int bestIndex = -1;
            double maxScore = 0;
            for (int i = 0; i < seeds.length; i++) {
                double score = score(hash, i);
                if (score > maxScore && !tried.test(sortedCandidates[i])) {
                    maxScore = score;
                    bestIndex = i;
                }
            }
            return bestIndex;
        }

        /**
         * Returns the highest-scoring candidate that is below its load limit. Concurrent calls can push all candidates
         * to their limits, and the limits are then ignored.
         */
        private Candidate pickWithinLoadLimit(long hash) {
            long totalLoad = BoundedLoad.sumLoads(sortedCandidates);
            int bestIndex = -1;
            double maxScore = 0;
            for (int i = 0; i < seeds.length; i++) {
                double score = score(hash, i);
                if (score > maxScore && sortedCandidates[i].load() < shares[i] * (totalLoad + 1)) {
                    maxScore = score;
                    bestIndex = i;
                }
            }
            return sortedCandidates[bestIndex >= 0 ? bestIndex : findHighestScore(hash, NONE)];
        }

        private double score(long hash, int i) {
            double unit = ((Hash.mix(hash ^ seeds[i]) >>> 11) + 0.5) * 0x1.0p-53;
            return -weights[i] / Math.log(unit);
        }
    }
}
