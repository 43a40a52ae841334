package io.rollcall.benchmarks.simulator.random;

/** The verdict on one scenario, and the results of its first trial. */
record Comparison(Verdict verdict, Measurement rollcall, Measurement roundRobin) {
    /** A win or a loss counts only if this many trials with different seeds agree. */
    static final int TRIALS = 3;

    static Comparison of(RandomScenario scenario, Tolerance tolerance, long seed) {
        Comparison firstTrial = runTrial(scenario, tolerance, trialSeed(seed, 0));
        Verdict verdict = firstTrial.verdict;
        for (int i = 1; i < TRIALS && verdict != Verdict.TIE; i++) {
            verdict = verdict.combineWith(runTrial(scenario, tolerance, trialSeed(seed, i)).verdict);
        }
        return new Comparison(verdict, firstTrial.rollcall, firstTrial.roundRobin);
    }

    private static Comparison runTrial(RandomScenario scenario, Tolerance tolerance, long seed) {
        Measurement rollcall = Trial.simulate(scenario, Contender.DEFAULT, seed);
        Measurement roundRobin = Trial.simulate(scenario, Contender.PLAIN_ROUND_ROBIN, seed);
        return new Comparison(Verdict.of(rollcall, roundRobin, tolerance), rollcall, roundRobin);
    }

    static long trialSeed(long seed, int trial) {
        return seed * TRIALS + trial;
    }

    /** Returns whether more than 10% of the calls failed, and more than twice as many as with round robin. */
    boolean isCollapse() {
        return rollcall.failureShare() > 0.1 && rollcall.failures() > 2 * roundRobin.failures();
    }
}
