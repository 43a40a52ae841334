package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.CandidateStats.Ejection;
import io.rollcall.loadbalancer.CandidateStats.Ejection.Cause;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.model.Outcome;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/**
 * The health model: an instance gets a smaller share of the calls while it does worse than its peers.
 *
 * <p><b>Scores.</b> An instance has a {@link Score} for each {@link Symptom}: failing, being slow, and rejecting every
 * request with 401, 403 or 404. A score is a cumulative sum of log-likelihood ratios (Page's CUSUM test, 1954). A bad
 * call adds about 5 bits if the peers have no bad calls, and nothing if all their calls are bad. A call without a
 * response counts double. A good call subtracts evidence. The peers are the instances that do at least as well as the
 * average, so most of a fleet can be suspect.
 *
 * <p><b>Shares.</b> From 6.5 bits on, every 2 bits halve the share, down to 1/128. At 18.5 bits for failing, the
 * instance is ejected, so that routes and preferences give way, too. The lowest score is subtracted from all scores, so
 * the best instance always has its full share. Scores decay with time, which brings a suspect the calls that show its
 * recovery.
 *
 * <p><b>Safeguards.</b>
 *
 * <ol>
 *   <li>Concurrent calls count as one piece of evidence. So does a hash key that fails while other keys succeed.
 *   <li>A call is slow if it takes three times as long as expected. The expectation rises with the latency of the
 *       faster instances, but only falls with the instance's own: it is not slow just because others became fast. A
 *       long call does not count if the instance responded quickly to a later one.
 *   <li>If many instances are suspect and the rest are overloaded, {@link Backpressure} sends calls back.
 *   <li>A new instance is not judged for slowness until it is warm.
 *   <li>An instance with errors may lose a strategy's comparison but never win one: failing fast looks idle.
 *   <li>Slowness counts only if the strategy balances load. If it hashes keys, only an ejection moves them.
 * </ol>
 *
 * <p><em>Concurrency:</em> any thread calls {@link #note}; the rest runs under the balancer's lock.
 */
final class HealthScores {
    /** Scores decay by this many bits per call and instance, so that a caller with few calls makes few trials. */
    private static final double DECAY_PER_CALL = 0.06;
    /** The fastest decay in bits per second. The slowest follows from the longest ejection. */
    private static final double MAX_DECAY = 0.25;
    /** Concurrent calls that end within this time count as one. */
    private static final double OVERLAP_NANOS = 150e6;
    /** A call is slow if it takes this multiple of the expected latency, plus the margin. */
    private static final double SLOW = 3;

    private static final double SLOW_MARGIN_NANOS = 10e6;
    /** Backpressure applies once the suspects have lost this part of all calls. */
    private static final double MANY = 0.15;
    /** Listeners are notified when the share has been halved so often. Fewer halvings may be chance. */
    private static final int DEGRADED_HALVINGS = 4;
    /** In a larger fleet, a sample of about this size gives the typical latency. */
    private static final int MAX_SAMPLE = 64;

    private static final long LATENCY_VALID_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long WARM_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long MAX_WARM_UP_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long CLIENT_EJECTION_NANOS = Duration.ofSeconds(30).toNanos();

    private final EjectionEvents events;
    private final TimeSource clock;
    private final Symptom failures;
    private final Symptom slowness;
    private final Symptom rejections;
    private final Backpressure backpressure = new Backpressure();
    private long tickedAt;
    private long endedBefore;
    private double callsPerInstance;

    HealthScores(EjectionEvents events, TimeSource clock) {
        this.events = events;
        this.clock = clock;
        this.failures = new Symptom(health -> health.failing, "failed", clock);
        this.slowness = new Symptom(health -> health.slow, "were slow", clock);
        this.rejections = new Symptom(health -> health.rejecting, "were rejected (401, 403 or 404)", clock);
        this.tickedAt = clock.nanoTime();
    }

    /** Notes the outcome of a call that is still in flight. Returns true if shares should be adjusted now. */
    boolean note(Plan plan, Selection call, Outcome outcome) {
        InstanceScores health = call.candidate().stats().health();
        boolean hashes = plan.strategy().hashesKeys();
        if (outcome == Outcome.SUCCESS && !hashes && health.isClean()) { // Nearly all calls; short enough to inline.
            failures.sample(health.failing, false);
            rejections.sample(health.rejecting, false);
            return false;
        }
        return score(plan, call, health, outcome, hashes);
    }

    private boolean score(Plan plan, Selection call, InstanceScores health, Outcome outcome, boolean hashes) {
        double overlap = call.candidate().stats().inFlight() > 1 ? OVERLAP_NANOS : 0;
        if (outcome.isFailure() || outcome.isSuccess()) {
            String key = hashes ? plan.keyOf(call.request()) : null;
            if (key == null || !health.isRepeatedFailure(key, outcome.isFailure(), clock.nanoTime())) {
                boolean noResponse = outcome != Outcome.SERVER_ERROR && outcome != Outcome.GATEWAY_ERROR;
                failures.note(health.failing, outcome.isFailure(), noResponse, overlap);
            }
        }
        boolean wasRejecting = health.rejecting.halvings() > 0;
        if (outcome.isSuccess() && !hashes) {
            rejections.noteRun(health.rejecting, outcome == Outcome.REJECTED, overlap);
        }
        return halvings(health, hashes) > health.halvings || (wasRejecting && outcome == Outcome.SUCCESS);
    }

    /** Notes how long a first attempt took until its response began. Call it before {@link #note}. */
    void noteLatency(Plan plan, CandidateStats stats, Outcome outcome, long nanos, long now) {
        InstanceScores health = stats.health();
        boolean succeeded = outcome == Outcome.SUCCESS;
        if (health.halvings == 0 && (succeeded || outcome == Outcome.OVERLOADED || outcome == Outcome.TIMEOUT)) {
            backpressure.note(nanos, outcome == Outcome.OVERLOADED);
        } else if (succeeded) {
            backpressure.noteSuspect(nanos);
        }
        double expected = health.expectedNanos;
        double limit = SLOW * expected + SLOW_MARGIN_NANOS;
        boolean slow = nanos > limit;
        if (!succeeded && !(outcome == Outcome.CANCELLED && slow && expected > 0)) {
            return; // A cancelled call only shows that its response would have taken longer.
        }
        health.noteLatency(nanos, now);
        if (expected == 0 || !plan.avoidsSlowInstances()) {
            return;
        }
        if (slow && now - health.respondedQuicklyAt < nanos - limit) {
            slowness.sample(health.slow, true);
        } else {
            slowness.note(health.slow, slow, false, stats.inFlight() > 1 ? Math.max(OVERLAP_NANOS, nanos) : 0);
        }
        if (!slow) {
            health.respondedQuicklyAt = now;
        }
    }

    /** Lets the scores decay and applies them. Returns true if the plan must be compiled. */
    boolean tick(PlanInputs inputs, long now) {
        double seconds = (now - tickedAt) / 1e9;
        tickedAt = now;
        List<TrackedCandidate> all = inputs.all();
        long ended = 0;
        double lost = 0;
        int serving = 0;
        double servable = 0;
        for (TrackedCandidate candidate : all) {
            InstanceScores health = candidate.stats().health();
            ended += candidate.stats().ended();
            serving += candidate.takesTraffic() ? 1 : 0;
            awaitTrial(candidate.stats());
            if (health.halvings > 0 && candidate.takesTraffic()) {
                double part = 1 - Math.scalb(1.0, -health.halvings);
                boolean serves = health.rejecting.halvings() == 0
                        && (health.failing.halvings() == 0 || health.failing.isPartial());
                lost += part;
                servable += serves ? part : 0;
            }
        }
        double calls = (double) Math.max(0, ended - endedBefore) / Math.max(1, serving);
        endedBefore = ended;
        callsPerInstance += (calls - callsPerInstance * seconds) / Math.max(5, seconds);
        backpressure.tick(lost > MANY * serving, servable > lost / 2, expectLatencies(all, now) / 1e9, seconds);
        return apply(inputs, seconds, now);
    }

    /**
     * Ejects an instance again if it has not responded since its ejection, and a call has been pending for a whole
     * tick. Routes, preferences and hash keys ignore its small share, and would fill it with calls until the first one
     * times out. A good response ends the ejection.
     */
    private static void awaitTrial(CandidateStats stats) {
        InstanceScores health = stats.health();
        boolean hasTrial = stats.inFlight() > health.inFlightAtReturn;
        if (hasTrial && health.hadTrial) {
            health.failing.restoreRun();
            health.inFlightAtReturn = Integer.MAX_VALUE;
        }
        health.hadTrial = hasTrial;
    }

    /** Sets the latency that is expected of each instance. Returns the median of the healthy ones, or 0. */
    private double expectLatencies(List<TrackedCandidate> all, long now) {
        double[] sample = new double[2 * MAX_SAMPLE];
        int size = 0;
        for (int i = 0; i < all.size(); i += Math.max(1, all.size() / MAX_SAMPLE)) {
            InstanceScores health = all.get(i).stats().health();
            if (health.samples > 0 && health.halvings == 0 && now - health.sampledAt < LATENCY_VALID_NANOS) {
                sample[size++] = health.typicalNanos();
            }
        }
        if (size == 0) {
            return 0;
        }
        Arrays.sort(sample, 0, size);
        double median = sample[(size - 1) / 2];
        double fast = sample[(size - 1) / 4];
        for (TrackedCandidate candidate : all) {
            InstanceScores health = candidate.stats().health();
            double expected = health.expectedNanos;
            if (expected > fast) {
                health.expectedNanos = Math.max(fast, Math.min(expected, health.typicalNanos()));
            } else if (expected > 0) {
                health.expectedNanos = fast;
            } else if (health.samples > 0 && isWarm(candidate, median, now)) {
                health.expectedNanos = median;
            }
        }
        return median;
    }

    /** A new instance is warm once it has kept up with the others for a while. */
    private static boolean isWarm(TrackedCandidate candidate, double median, long now) {
        InstanceScores health = candidate.stats().health();
        if (health.typicalNanos() > 1.5 * median) {
            health.warmSince = now;
        }
        return now - health.warmSince >= WARM_NANOS || !candidate.stats().startedWithin(MAX_WARM_UP_NANOS, now);
    }

    /**
     * Lets the scores decay for {@code seconds}, sets the shares, and ejects instances or lets them return. Returns
     * true if the plan must be compiled.
     */
    boolean apply(PlanInputs inputs, double seconds, long now) {
        OutlierDetection detection = inputs.policy().outlierDetection();
        boolean hashes = inputs.policy().strategy().hashesKeys();
        double decayPerSecond = Math.max(
                Math.min(MAX_DECAY, DECAY_PER_CALL * callsPerInstance),
                (Score.MAX - Score.RETURNS) * 1e9 / detection.maxEjection().toNanos());
        double decay = decayPerSecond * seconds;
        List<TrackedCandidate> scored = new ArrayList<>();
        int clean = 0;
        for (TrackedCandidate candidate : inputs.all()) {
            if (candidate.isEjected() || !candidate.stats().health().isClean()) {
                scored.add(candidate);
            } else if (candidate.takesTraffic()) {
                clean++;
            }
        }
        List<TrackedCandidate> serving =
                TrackedCandidate.filter(scored, c -> c.takesTraffic() && (!c.isEjected() || isEjectedForFailing(c)));
        // An instance that serves nothing is never slow, and so it is no measure for the others.
        List<TrackedCandidate> responding =
                TrackedCandidate.filter(serving, c -> errorHalvings(c.stats().health()) == 0);
        failures.decay(scored, serving, clean, detection.isOn() ? decay : Score.MAX);
        rejections.decay(scored, serving, clean, detection.isOn() && !hashes ? decay / 4 : Score.MAX);
        slowness.decay(scored, responding, clean, Plan.avoidsSlowInstances(inputs.policy()) ? decay : Score.MAX);
        long room = Math.max(1, (int) ((serving.size() + clean) * detection.maxEjected()))
                - serving.stream().filter(TrackedCandidate::isEjected).count();
        boolean changed = false;
        for (TrackedCandidate candidate : scored) {
            CandidateStats stats = candidate.stats();
            Ejection ejection = stats.ejection();
            double bits = stats.health().failing.bits();
            if (ejection == null && bits >= Score.EJECTED && room > 0) {
                long nanos = (long) ((bits - Score.RETURNS) / decayPerSecond * 1e9);
                eject(candidate, Cause.FAILING, failures.describe(stats.health()), nanos, now);
                room--;
            } else if (isEjectedForFailing(candidate) && (bits < Score.RETURNS || room < 0)) {
                returns(candidate);
                room++;
            } else if (ejection != null && ejection.cause() == Cause.CLIENT && ejection.isDue(now)) {
                returns(candidate);
            }
            changed |= setShare(candidate, hashes) || candidate.isEjected() != (ejection != null);
        }
        return changed;
    }

    private static boolean isEjectedForFailing(TrackedCandidate candidate) {
        Ejection ejection = candidate.stats().ejection();
        return ejection != null && ejection.cause() == Cause.FAILING;
    }

    private boolean setShare(TrackedCandidate candidate, boolean hashes) {
        InstanceScores health = candidate.stats().health();
        int halvings = halvings(health, hashes);
        if (halvings == 0 && health.halvings == 0) {
            return false;
        }
        double minShare = backpressure.minShare();
        double share = Math.max(minShare, Math.scalb(1.0, -halvings));
        boolean needed = minShare > 0 && halvings > 0;
        boolean changed = share != health.share || needed != health.needed;
        health.halvings = halvings;
        health.share = share;
        health.reliability = hashes ? share : Math.max(minShare, Math.scalb(1.0, -errorHalvings(health)));
        health.needed = needed;
        health.reason = () -> describe(health);
        if (health.degraded ? halvings == 0 : halvings >= DEGRADED_HALVINGS) {
            health.degraded = !health.degraded;
            events.healthChanged(
                    candidate.instance(), health.degraded, health.degraded ? describe(health) : "recovered");
        }
        return changed;
    }

    private static int halvings(InstanceScores health, boolean hashes) {
        if (hashes) {
            return health.failing.bits() >= (health.halvings > 0 ? Score.RETURNS : Score.EJECTED)
                    ? Score.MAX_HALVINGS
                    : 0;
        }
        int slow = health.slow.halvings();
        if (slow > 0) { // A slightly slow instance keeps enough calls to fill its caches.
            double times = health.typicalNanos() / health.expectedNanos;
            slow = Math.min(slow, (int) Math.ceil(3 * Math.log(times) / Math.log(2)));
        }
        return Math.max(errorHalvings(health), slow);
    }

    private static int errorHalvings(InstanceScores health) {
        return Math.max(health.failing.halvings(), health.rejecting.halvings());
    }

    /** Ejects an instance because the client asked for it, unless it is the only one. Returns true if it did. */
    boolean ejectForClient(TrackedCandidate candidate, String reason, PlanInputs inputs, long now) {
        boolean hasPeer = inputs.all().stream()
                .anyMatch(
                        other -> other.stats() != candidate.stats() && other.takesTraffic() && !other.isUnreachable());
        if (candidate.isEjected() || !inputs.has(candidate) || !hasPeer) {
            return false;
        }
        long max = inputs.policy().outlierDetection().maxEjection().toNanos();
        eject(candidate, Cause.CLIENT, reason, Math.min(CLIENT_EJECTION_NANOS, max), now);
        return true;
    }

    private void eject(TrackedCandidate candidate, Cause cause, String reason, long nanos, long now) {
        candidate.stats().eject(new Ejection(cause, reason, now + nanos, 0));
        events.ejected(candidate.instance(), reason, nanos);
    }

    private void returns(TrackedCandidate candidate) {
        candidate.stats().returned();
        candidate.stats().health().inFlightAtReturn = candidate.stats().inFlight();
        events.returned(candidate.instance());
    }

    /** Returns why the instance is suspect; empty if it is not. */
    private String describe(InstanceScores health) {
        StringJoiner reasons = new StringJoiner("; ");
        for (Symptom symptom : List.of(failures, slowness, rejections)) {
            if (symptom.applies(health)) {
                reasons.add(symptom.describe(health));
            }
        }
        return reasons + (health.needed ? "; the other instances are overloaded" : "");
    }
}
