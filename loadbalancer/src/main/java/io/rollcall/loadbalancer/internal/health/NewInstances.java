package io.rollcall.loadbalancer.internal.health;

import io.rollcall.loadbalancer.internal.candidate.CandidateStats;
import io.rollcall.loadbalancer.internal.candidate.EarnedShare;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.model.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Implements adaptive slow start. A new process is slow at first, because it loads classes, compiles code and fills
 * caches. A new instance therefore starts with so few calls that its latency hardly matters. Each second, its traffic
 * share quadruples if it responded as fast as the established instances, and halves if it was slow. If most of the
 * instance's responses so far were slow, a fast second only doubles the share.
 *
 * <p>A client with little traffic skips slow start, because it would collect too few latency samples. If the client
 * reports no outcomes, the traffic share grows with time alone.
 *
 * <p>Slow start adds only a limited amount of load to the established instances. This limit protects the last old
 * instance during a rolling update.
 *
 * <p><em>Concurrency:</em> any thread may record responses. The other methods run under the balancer's lock.
 */
public final class NewInstances {
    /**
     * New instances initially share this fraction of all calls. The fraction is too small to affect the p99 latency.
     */
    private static final double INITIAL_TRAFFIC_SHARE = 1.0 / 400;
    /** A new instance gets at least this call rate, to collect latency samples. A slow instance gets a lower rate. */
    private static final double CALLS_PER_SECOND = 0.5;

    private static final double SLOW_CALLS_PER_SECOND = 0.1;
    /** A response is slow if it takes more than this multiple of the typical latency. */
    private static final double SLOW = 2;
    /** Slow start may raise the load of the established instances by at most this factor. */
    private static final double MAX_LOAD_INCREASE = 1.25;

    private static final long STEP_NANOS = Duration.ofSeconds(1).toNanos();
    /** After this time, an instance can no longer be cold, so its traffic share grows regardless of its latency. */
    private static final long LIMIT_NANOS = Duration.ofMinutes(5).toNanos();

    /** Each response multiplies or divides the estimated median latency by this factor. */
    private static final double ADJUSTMENT = 1.05;

    /** If a client chooses instances but completes calls at less than this rate, assume that it reports no outcomes. */
    private static final double REPORTED_PER_SECOND = 0.1;

    private static final double UNREPORTED = Double.POSITIVE_INFINITY;
    /** The client must be busy for this many seconds before its call rate is used. */
    private static final int STEADY_SECONDS = 3;

    private final AtomicBoolean chosen;
    private volatile double typicalNanos;
    private long steppedAt;
    private double proven;
    private double callsPerSecond;
    private int busySeconds;

    /**
     * Creates the slow start logic for one balancer.
     *
     * @param chosen the flag that the balancer sets in {@code choose}, whose callers report no outcome
     */
    public NewInstances(AtomicBoolean chosen, long now) {
        this.chosen = chosen;
        this.steppedAt = now;
    }

    public void note(CandidateStats stats, Outcome outcome, long nanos) {
        double typical = typicalNanos;
        if (!stats.earned().isComplete()) {
            if (outcome != Outcome.CANCELLED && typical > 0) {
                stats.earned().note(outcome.isSuccess() && nanos <= SLOW * typical);
            }
        } else if (outcome.isSuccess()) {
            typicalNanos =
                    typical == 0 ? Math.max(1, nanos) : nanos > typical ? typical * ADJUSTMENT : typical / ADJUSTMENT;
        }
    }

    /** Adjusts the shares of new instances, at most once per second. */
    public void tick(List<TrackedCandidate> all, long now) {
        long passed = now - steppedAt;
        if (passed >= STEP_NANOS) {
            steppedAt = now;
            count(all, passed);
            boolean any = false;
            for (TrackedCandidate candidate : all) {
                EarnedShare earned = candidate.stats().earned();
                if (!earned.isComplete()) {
                    earned.step(earned.age(now) > (callsPerSecond == UNREPORTED ? STEP_NANOS : LIMIT_NANOS));
                    any = true;
                }
            }
            if (any) {
                bound(all);
            }
        }
    }

    /** Raises the share of each new instance to the required minimum. */
    public void bound(List<TrackedCandidate> all) {
        double old = 0;
        double fresh = 0;
        int count = 0;
        int unproven = 0;
        for (TrackedCandidate candidate : all) {
            if (candidate.takesTraffic() && !candidate.isEjected()) {
                count++;
                if (candidate.stats().earned().isComplete()) {
                    old += candidate.instance().weight();
                } else {
                    fresh += candidate.instance().weight();
                    unproven++;
                }
            }
        }
        if (unproven == 0) {
            proven = old;
            typicalNanos = 0;
            return;
        }
        double least = old == 0 ? 1 : (proven / MAX_LOAD_INCREASE - old) / fresh;
        for (TrackedCandidate candidate : all) {
            EarnedShare earned = candidate.stats().earned();
            double perSecond = earned.isSlow() ? SLOW_CALLS_PER_SECOND : CALLS_PER_SECOND;
            double part = Math.max(INITIAL_TRAFFIC_SHARE / unproven, perSecond / callsPerSecond);
            earned.bound(Math.max(least, powerOfTwo(part * count)));
        }
    }

    private void count(List<TrackedCandidate> all, long nanos) {
        double ended = 0;
        for (TrackedCandidate candidate : all) {
            CandidateStats stats = candidate.stats();
            ended += stats.reportedLoad().count(stats.ended(), nanos / 1e9);
        }
        boolean isReported = ended >= REPORTED_PER_SECOND;
        boolean isBusy = chosen.getAndSet(false) || isReported;
        boolean isLong = nanos >= STEADY_SECONDS * STEP_NANOS; // True if tick() is not called regularly.
        busySeconds = isLong ? (isReported ? STEADY_SECONDS : 0) : isBusy ? busySeconds + 1 : 0;
        callsPerSecond = busySeconds < STEADY_SECONDS ? 0 : isReported ? ended : UNREPORTED;
    }

    /** Rounds {@code share} down to a power of two, capped at 1. Rounding avoids needless recompilation of the plan. */
    private static double powerOfTwo(double share) {
        return share >= 1 ? 1 : Math.scalb(1, Math.getExponent(share));
    }
}
