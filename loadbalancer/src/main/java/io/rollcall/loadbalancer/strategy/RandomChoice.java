package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.AliasTable;
import io.rollcall.random.Randomness;

/**
 * Picks an instance at random in proportion to its weight. An alias table makes each pick take constant time.
 *
 * @param weighted true to use registered weights, and false to use only {@link Candidate#share}
 */
record RandomChoice(boolean weighted) implements Strategy {
    @Override
    public String name() {
        return weighted ? "weighted-random" : "random";
    }

    @Override
    public Picker compile(Candidates candidates) {
        Candidate[] members = candidates.toArray();
        Randomness random = candidates.randomness();
        double[] weights = weighted ? candidates.weights() : candidates.shares();
        if (weights.length == 0 || (weighted && candidates.equalWeights())) {
            return (RandomPicker) request -> members[random.nextInt(members.length)];
        }
        AliasTable table = AliasTable.of(weights);
        return (RandomPicker) request -> members[table.indexFor(random.nextLong() >>> 32)];
    }
}
