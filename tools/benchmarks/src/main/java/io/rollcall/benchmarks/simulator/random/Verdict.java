package io.rollcall.benchmarks.simulator.random;

/** How the default policy did in a scenario, compared with plain round robin. */
enum Verdict {
    WIN,
    TIE,
    /** A loss by latency, at least in one of the trials. */
    SLOWER,
    /** A loss by failed calls in every trial. */
    MORE_FAILURES;

    /** A win or a loss counts only if this many trials with different seeds agree. */
    static final int TRIALS = 3;

    static Verdict of(RandomScenario scenario, long seed) {
        boolean wins = true;
        boolean loses = true;
        boolean failsMore = true;
        for (int i = 0; i < TRIALS && (wins || loses); i++) {
            Measurement rollcall = Trial.simulate(scenario, Contender.DEFAULT, trialSeed(seed, i));
            Measurement roundRobin = Trial.simulate(scenario, Contender.PLAIN_ROUND_ROBIN, trialSeed(seed, i));
            wins &= roundRobin.losesTo(rollcall);
            loses &= rollcall.losesTo(roundRobin);
            failsMore &= rollcall.failsMoreThan(roundRobin);
        }
        if (loses) {
            return failsMore ? MORE_FAILURES : SLOWER;
        }
        return wins ? WIN : TIE;
    }

    static long trialSeed(long seed, int trial) {
        return seed * TRIALS + trial;
    }

    boolean isLoss() {
        return this == SLOWER || this == MORE_FAILURES;
    }
}
