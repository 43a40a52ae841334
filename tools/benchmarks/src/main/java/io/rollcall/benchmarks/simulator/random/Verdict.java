package io.rollcall.benchmarks.simulator.random;

/** How the default policy did in a scenario, compared with plain round robin. */
enum Verdict {
    WIN,
    TIE,
    /** A loss by latency, at least in one of the trials. */
    SLOWER,
    /** A loss by failed calls in every trial. */
    MORE_FAILURES;

    static Verdict of(Measurement rollcall, Measurement roundRobin, Tolerance tolerance) {
        if (tolerance.isWorse(rollcall, roundRobin)) {
            return tolerance.failsMore(rollcall, roundRobin) ? MORE_FAILURES : SLOWER;
        }
        return tolerance.isWorse(roundRobin, rollcall) ? WIN : TIE;
    }

    /** Returns the verdict on which two trials agree. */
    Verdict combineWith(Verdict other) {
        if (this == other) {
            return this;
        }
        return isLoss() && other.isLoss() ? SLOWER : TIE;
    }

    boolean isLoss() {
        return this == SLOWER || this == MORE_FAILURES;
    }
}
