package io.rollcall.loadbalancer.internal.health;

import io.rollcall.loadbalancer.internal.candidate.CandidateStats;
import io.rollcall.loadbalancer.internal.candidate.InstanceScores;
import io.rollcall.loadbalancer.internal.plan.Plan;
import io.rollcall.model.Outcome;

/**
 * Records the latency of each call in the instance's slowness score and in the {@link Backpressure} of its groups.
 * {@link HealthScores} turns both into traffic shares. This class is thread-safe.
 */
final class LatencyRecorder {
    /** A call is slow if it takes longer than this multiple of the expected latency, plus the margin. */
    private static final double SLOW_FACTOR = 3;

    private static final double SLOW_MARGIN_NANOS = 10e6;
    /** A cancelled call is never late if it waited at most this long. */
    private static final double MIN_LATE_NANOS = 500e6;

    private final LatencyGroups latencyGroups;
    private final LatencyGroup wholeService;

    LatencyRecorder(LatencyGroups latencyGroups) {
        this.latencyGroups = latencyGroups;
        this.wholeService = latencyGroups.wholeService();
    }

    /** Returns whether a cancelled call that waited this long should have had its response. */
    boolean isLate(CandidateStats stats, long nanos) {
        double groupNanos = latencyGroups.referenceOf(stats).lastKnownMedianNanos();
        double medianNanos = groupNanos > 0 ? groupNanos : wholeService.lastKnownMedianNanos();
        return nanos > Math.max(MIN_LATE_NANOS, medianNanos);
    }

    /**
     * Records how long a first attempt waited for its response headers. Call this method before
     * {@link HealthScores#recordOutcome}.
     */
    void recordLatency(Plan plan, CandidateStats stats, Outcome outcome, long nanos, long now) {
        LatencyGroup group = latencyGroups.referenceOf(stats);
        recordForBackpressure(wholeService.backpressure, stats, outcome, nanos);
        if (group != wholeService) {
            recordForBackpressure(group.backpressure, stats, outcome, nanos);
        }
        updateSlownessScore(plan, group, stats, outcome, nanos, now);
    }

    private void recordForBackpressure(Backpressure backpressure, CandidateStats stats, Outcome outcome, long nanos) {
        InstanceScores health = stats.health();
        boolean succeeded = outcome == Outcome.SUCCESS;
        boolean timedOut = outcome == Outcome.TIMEOUT || (outcome == Outcome.CANCELLED && isLate(stats, nanos));
        if (timedOut) {
            backpressure.recordTimeout(nanos);
        } else if (outcome.isSuccess()) {
            backpressure.recordSuccess(nanos);
        }
        // A cancelled wait is no sign of a queue, because the call may have been a long poll.
        if (health.halvings() == 0 && (succeeded || outcome == Outcome.OVERLOADED || outcome == Outcome.TIMEOUT)) {
            backpressure.recordHealthyResponse(nanos, outcome == Outcome.OVERLOADED);
        } else if (succeeded) {
            backpressure.recordDegradedResponse(nanos);
        }
    }

    private void updateSlownessScore(
            Plan plan, LatencyGroup group, CandidateStats stats, Outcome outcome, long nanos, long now) {
        InstanceScores health = stats.health();
        double expectedNanos = health.expectedNanos();
        double limitNanos = SLOW_FACTOR * expectedNanos + SLOW_MARGIN_NANOS;
        boolean slow = nanos > limitNanos;
        if (outcome != Outcome.SUCCESS && !(outcome == Outcome.CANCELLED && slow && expectedNanos > 0)) {
            return; // A failed or cancelled call does not show how long a response would have taken.
        }
        health.recordLatency(nanos, now);
        if (expectedNanos == 0 || !plan.avoidsSlowInstances()) {
            return;
        }
        if (group != wholeService) {
            wholeService.slowness.updatePeerRate(health.slownessScore, slow);
        }
        if (slow && health.wasOvertaken(nanos - limitNanos, now)) {
            group.slowness.updatePeerRate(health.slownessScore, true);
        } else {
            group.slowness.recordCall(health.slownessScore, slow, false, HealthScores.overlapNanos(stats, nanos));
        }
        if (!slow) {
            health.recordFastResponse(now);
        }
    }
}
