package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.Schedule;

/**
 * Picks instances in turn and in proportion to their weights, using a {@linkplain Schedule precomputed schedule}. The
 * rotation starts at a random position, and keeps its position when the instances change.
 */
record SmoothWeightedRoundRobin() implements Strategy {
    @Override
    public String name() {
        return "smooth-weighted-round-robin";
    }

    @Override
    public Picker compile(Candidates candidates) {
        if (candidates.equalWeights()) {
            return new RoundRobinPicker(candidates, null);
        }
        double[] weights = candidates.weights();
        int[] round =
                TableCache.of(candidates).get(int[].class, this, new String[0], weights, () -> Schedule.of(weights));
        return new RoundRobinPicker(candidates, round);
    }
}
