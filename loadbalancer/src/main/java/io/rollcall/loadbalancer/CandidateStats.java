package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.model.Outcome;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of the calls to one instance. They exist as long as snapshots contain the instance.
 *
 * <p><em>Concurrency:</em> any thread begins and ends calls, without a lock. Ejection and ramp are written under the
 * balancer's lock.
 */
final class CandidateStats extends CallCounts {
    private static final long REPORT_VALID_NANOS = 1_000_000_000L;

    private final InstanceScores health = new InstanceScores();
    private final RefusedCalls refusals = new RefusedCalls();
    private final ReportedLoad load = new ReportedLoad();
    private final EarnedShare earned = new EarnedShare();
    private final Slot ofStrategy = new Slot();
    private final Slot ofClient = new Slot();
    private volatile long reportedAt;
    private volatile @Nullable Ejection ejection;
    private volatile boolean leaving;
    private volatile long rampStart;
    private volatile boolean ramping;

    /** Counts the end of a call. */
    void ended(Outcome outcome) {
        if (!isAccepted(outcome)) {
            countLeft();
        } else {
            countEnded();
        }
    }

    /** Counts a response that began: its call is still in flight. */
    void responded(Outcome outcome) {
        if (isAccepted(outcome)) {
            countResponded();
        }
    }

    /** Whether the instance tried to serve the call: others say nothing about how often it fails. */
    private static boolean isAccepted(Outcome outcome) {
        return outcome != Outcome.CANCELLED && outcome != Outcome.OVERLOADED;
    }

    void reported(int requestsInFlight, long now) {
        reportedAt = now;
        report(requestsInFlight);
    }

    /** A report is valid for a second. */
    void forgetOldReport(long now) {
        if (hasReport() && now - reportedAt > REPORT_VALID_NANOS) {
            forgetReport();
        }
    }

    <T> T ofStrategy(Class<T> type, Supplier<T> initial) {
        return ofStrategy.of(type, initial);
    }

    <T> T ofClient(Class<T> type, Supplier<T> initial) {
        return ofClient.of(type, initial);
    }

    @Nullable
    Ejection ejection() {
        return ejection;
    }

    void eject(Ejection begun) {
        ejection = begun;
        leaving = true;
    }

    /** Whether the plan still has it, although it takes no calls any more: picks leave it out. */
    boolean isLeaving() {
        return leaving;
    }

    void leaving(boolean now) {
        if (leaving != now) { // A write would take the cache line from picks.
            leaving = now;
        }
    }

    /** The next probe is due at {@code probeNanos}. */
    void postpone(Ejection unreachable, long probeNanos) {
        ejection = new Ejection(unreachable.cause, unreachable.reason, probeNanos, unreachable.probes + 1);
    }

    void returned() {
        ejection = null;
        leaving = false;
    }

    /** Returns whether the instance joined a running fleet, or restarted, less than {@code nanos} ago. */
    boolean startedWithin(long nanos, long now) {
        return ramping && now - rampStart < nanos;
    }

    /** Starts, or restarts, the slow start. */
    void ramp(long now) {
        rampStart = now;
        ramping = true;
        earned.reset(now);
    }

    /**
     * The part of its weight that the instance gets now: less while it starts slowly, refuses calls, or others report
     * more capacity.
     */
    double share(SlowStart slowStart, long now) {
        return health.share * refusals.share() * load.share() * startShare(slowStart, now);
    }

    /** The part of its weight that the instance has reached since it started. */
    double startShare(SlowStart slowStart, long now) {
        if (!ramping) {
            return 1;
        }
        return slowStart.isEarned() ? earned.share() : slowStart.factor(now - rampStart);
    }

    EarnedShare earned() {
        return earned;
    }

    RefusedCalls refusals() {
        return refusals;
    }

    ReportedLoad reportedLoad() {
        return load;
    }

    InstanceScores health() {
        return health;
    }

    /**
     * Why an instance gets no calls.
     *
     * @param untilNanos when the ejection is expected to end; if the instance is unreachable, when its next probe is
     *     due
     * @param probes the number of that probe
     */
    record Ejection(Cause cause, String reason, long untilNanos, int probes) {
        enum Cause {
            FAILING,
            UNREACHABLE,
            CLIENT
        }

        boolean isDue(long now) {
            return now - untilNanos >= 0;
        }
    }

    /** The calls of a period. */
    record Window(long calls, long failures) {
        static final Window NONE = new Window(0, 0);

        Window with(Window other) {
            return new Window(calls + other.calls, failures + other.failures);
        }

        Window without(Window part) {
            return new Window(calls - part.calls, failures - part.failures);
        }

        Window halved() {
            return new Window(calls / 2, failures / 2);
        }

        double failureShare() {
            return (double) failures / calls;
        }

        /** Returns the log-likelihood ratio of "these fail more often than {@code others}" to "all fail alike". */
        double evidenceAgainst(Window others) {
            boolean worse = failures > 0 && others.calls > 0 && failureShare() > others.failureShare();
            return worse ? likelihood() + others.likelihood() - with(others).likelihood() : 0;
        }

        private double likelihood() {
            return failures == 0 || failures == calls
                    ? 0
                    : failures * Math.log(failureShare()) + (calls - failures) * Math.log(1 - failureShare());
        }
    }
}
