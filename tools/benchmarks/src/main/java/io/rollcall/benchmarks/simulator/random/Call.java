package io.rollcall.benchmarks.simulator.random;

import java.util.ArrayList;
import java.util.List;

/** A simulated call. Times are in seconds. */
final class Call {
    final Caller caller;
    final double start;
    /** The attempts that were sent, in order. */
    final List<Attempt> attempts = new ArrayList<>(1);
    /** The attempts that do not count toward the policy's limit, because their connection was refused. */
    int uncounted;

    double serviceTime;
    /** How long the instance holds the request, or 0 if the call is not a long poll. */
    double pollTime;
    /** Whether every instance responds with 404. Such a call counts as served. */
    boolean notFound;
    /** Whether the call is part of the measurement. */
    boolean measured;

    Call(Caller caller, double start) {
        this.caller = caller;
        this.start = start;
    }

    List<Attempt> runningAttempts() {
        return attempts.stream().filter(attempt -> !attempt.ended).toList();
    }
}
