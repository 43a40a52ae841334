package io.rollcall.loadbalancer.internal.health;

import io.rollcall.loadbalancer.internal.candidate.CandidateStats.Ejection;
import io.rollcall.loadbalancer.internal.candidate.CandidateStats.Ejection.Cause;
import io.rollcall.loadbalancer.internal.candidate.Score;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.internal.plan.PlanInputs;
import java.time.Duration;

/** Starts and ends the ejections that a failure score or the client demands. The balancer's lock must be held. */
final class Ejections {

    private final EjectionEvents events;
    private final Symptom failures;

    Ejections(EjectionEvents events, Symptom failures) {
        this.events = events;
        this.failures = failures;
    }

    /**
     * Starts or ends the instance's ejection if that is due, and returns the remaining budget.
     *
     * @param budget how many more instances may be ejected for failing, or a negative number if too many are ejected
     */
    long updateEjection(TrackedCandidate candidate, long budget, double decayPerSecond, long now) {
        Ejection ejection = candidate.stats().ejection();
        double bits = candidate.stats().health().failureScore.bits();
        if (ejection == null && bits >= Score.EJECTION_BITS && budget > 0) {
            long nanos = (long) ((bits - Score.RETURN_BITS) / decayPerSecond * 1e9);
            eject(candidate, Cause.FAILING, failures.describe(candidate.stats().health()), nanos, now);
            return budget - 1;
        }
        if (isEjectedForFailing(candidate) && (bits < Score.RETURN_BITS || budget < 0)) {
            endEjection(candidate);
            return budget + 1;
        }
        if (ejection != null && ejection.cause() == Cause.CLIENT && ejection.isDue(now)) {
            endEjection(candidate);
        }
        return budget;
    }

    static boolean isEjectedForFailing(TrackedCandidate candidate) {
        Ejection ejection = candidate.stats().ejection();
        return ejection != null && ejection.cause() == Cause.FAILING;
    }

    boolean ejectForClient(TrackedCandidate candidate, String reason, Duration duration, PlanInputs inputs, long now) {
        // If all instances of a lane were ejected, the shared instances would hide the lane's failures.
        boolean isInLane = inputs.laneOf(candidate) != null;
        boolean hasPeer = inputs.candidates().stream()
                .filter(peer -> peer.stats() != candidate.stats() && peer.takesTraffic())
                .anyMatch(peer -> isInLane ? !peer.isEjected() : !peer.isUnreachable());
        if (candidate.isEjected() || !inputs.contains(candidate) || !hasPeer) {
            return false;
        }
        long maxNanos = inputs.policy().outlierDetection().maxEjection().toNanos();
        eject(candidate, Cause.CLIENT, reason, Math.min(duration.toNanos(), maxNanos), now);
        return true;
    }

    private void eject(TrackedCandidate candidate, Cause cause, String reason, long nanos, long now) {
        candidate.stats().eject(new Ejection(cause, reason, now + nanos, 0));
        events.queueEjection(candidate.instance(), reason, nanos);
    }

    private void endEjection(TrackedCandidate candidate) {
        candidate.stats().clearEjection();
        candidate.stats().health().onEjectionEnd(candidate.stats().inFlight());
        events.queueReturn(candidate.instance());
    }
}
