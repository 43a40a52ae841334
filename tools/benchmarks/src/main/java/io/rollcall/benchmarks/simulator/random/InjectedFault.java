package io.rollcall.benchmarks.simulator.random;

/**
 * A fault of some of the initial instances, or of a dependency that all instances share. Times are in seconds.
 *
 * @param first the number of the first affected instance
 * @param amount the fraction of the calls that are affected, or the size of the delay for the slow kinds
 * @param flapping the fault is alternately on and off for this long, or always on if the value is 0
 */
record InjectedFault(Kind kind, int first, int count, double amount, double from, double until, double flapping) {
    enum Kind {
        STATUS_400(400),
        STATUS_404(404),
        STATUS_429(429),
        STATUS_500(500),
        STATUS_503(503),
        DOWN(200),
        SHARED_500(500),
        /** The instance does the work, and then responds with 500. */
        LATE_500(200),
        HANGING(200),
        /** The service time is multiplied by the amount. */
        SLOW(200),
        /** Each response is delayed by the amount. */
        SHARED_SLOW(200),
        /** The speed of all requests, including running ones, is multiplied by the amount. Never flaps. */
        STALL(200);

        /** The status of the immediate response, or 200 if this fault causes no immediate response. */
        final int immediateStatus;

        Kind(int immediateStatus) {
            this.immediateStatus = immediateStatus;
        }

        boolean isShared() {
            return this == SHARED_500 || this == SHARED_SLOW;
        }

        boolean isSlow() {
            return this == SLOW || this == SHARED_SLOW || this == STALL;
        }
    }

    /** Returns whether the fault affects an instance now. An instance's replacement does not inherit the fault. */
    boolean affects(int instance, int initialInstances, double now) {
        boolean isOn = now >= from && now < until && (flapping == 0 || (int) ((now - from) / flapping) % 2 == 0);
        boolean isAffected = instance < initialInstances && Math.floorMod(instance - first, initialInstances) < count;
        return isOn && (kind.isShared() || isAffected);
    }
}
