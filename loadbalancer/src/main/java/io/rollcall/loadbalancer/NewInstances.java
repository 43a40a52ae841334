package io.rollcall.loadbalancer;

import io.rollcall.model.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets new instances earn their share, because a cold process is slow at first: it loads and compiles code, and fills
 * caches. Each begins with so few calls that their latency hardly matters. Its share grows to four times as much in
 * each second in which it responds as fast as the others. While most responses were slow, it doubles and halves. A
 * caller with few calls gives the full share at once: it would learn nothing in time. One that reports no outcomes
 * learns nothing at all: there, the share grows with time.
 *
 * <p>The others never get much more than they had before. So in a rolling update, where all instances are new within a
 * minute, the last old one is not flooded.
 *
 * <p><em>Concurrency:</em> responses are noted by any thread; the rest runs under the balancer's lock.
 */
final class NewInstances {
    /** The part of all calls that new instances get: too few to move the 99th percentile of the latency. */
    private static final double PART = 1.0 / 400;
    /** What each new instance gets at least, so that it can prove itself; less while it is slow. */
    private static final double CALLS_PER_SECOND = 0.5;

    private static final double SLOW_CALLS_PER_SECOND = 0.1;
    /** A response is slow if it takes so many times what is typical. */
    private static final double SLOW = 2;
    /** How much more than before the others may get. */
    private static final double MORE = 1.25;

    private static final long STEP_NANOS = Duration.ofSeconds(1).toNanos();
    /** After this time the share grows in any case: the instance is slow, but no longer cold. */
    private static final long LIMIT_NANOS = Duration.ofMinutes(5).toNanos();

    /** How far one response moves the typical latency, which is a running median. */
    private static final double ADJUSTMENT = 1.05;

    /** If fewer calls end, but instances are chosen all the same, their outcomes are not reported. */
    private static final double REPORTED_PER_SECOND = 0.1;

    private static final double UNREPORTED = Double.POSITIVE_INFINITY;
    /** How long a caller is busy before its calls are a rate. */
    private static final int STEADY_SECONDS = 3;

    private final AtomicBoolean chosen;
    private volatile double typicalNanos;
    private long steppedAt;
    private double proven;
    private double callsPerSecond;
    private int busySeconds;

    /** @param chosen set when an instance is chosen without a selection, which would report the outcome */
    NewInstances(AtomicBoolean chosen, long now) {
        this.chosen = chosen;
        this.steppedAt = now;
    }

    void note(CandidateStats stats, Outcome outcome, long nanos) {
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

    /** Lets shares grow or shrink, once a second. */
    void tick(List<TrackedCandidate> all, long now) {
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

    /** Gives each new instance what it must have at least. */
    void bound(List<TrackedCandidate> all) {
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
        double least = old == 0 ? 1 : (proven / MORE - old) / fresh;
        for (TrackedCandidate candidate : all) {
            EarnedShare earned = candidate.stats().earned();
            double perSecond = earned.isSlow() ? SLOW_CALLS_PER_SECOND : CALLS_PER_SECOND;
            double part = Math.max(PART / unproven, perSecond / callsPerSecond);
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
        boolean isLong = nanos >= STEADY_SECONDS * STEP_NANOS; // Nobody else calls tick().
        busySeconds = isLong ? (isReported ? STEADY_SECONDS : 0) : isBusy ? busySeconds + 1 : 0;
        callsPerSecond = busySeconds < STEADY_SECONDS ? 0 : isReported ? ended : UNREPORTED;
    }

    /** The greatest power of two up to {@code share}, so that plans are not compiled needlessly; at most 1. */
    private static double powerOfTwo(double share) {
        return share >= 1 ? 1 : Math.scalb(1, Math.getExponent(share));
    }
}
