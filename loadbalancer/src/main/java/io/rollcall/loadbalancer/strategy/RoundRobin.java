package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.Schedule;

/**
 * Picks instances in turn. Registered weights are ignored, but {@link Candidate#share} applies. The rotation starts at
 * a random instance, and keeps its position when the instances change.
 */
record RoundRobin() implements Strategy {
    @Override
    public String name() {
        return "round-robin";
    }

    @Override
    public Picker compile(Candidates candidates) {
        double[] shares = candidates.shares();
        return new RoundRobinPicker(candidates, shares.length == 0 ? null : Schedule.of(shares));
    }
}
