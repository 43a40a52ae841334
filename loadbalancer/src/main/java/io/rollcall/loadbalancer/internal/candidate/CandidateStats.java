package io.rollcall.loadbalancer.internal.candidate;

import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.model.Outcome;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The call statistics of one instance. The statistics are kept for as long as the instance is in the snapshot.
 *
 * <p><em>Concurrency:</em> any thread may start and complete calls without a lock. The ejection and the slow start
 * state are written under the balancer's lock.
 */
public final class CandidateStats extends CallCounts {
    private static final long REPORT_VALID_NANOS = 1_000_000_000L;

    private final InstanceScores health = new InstanceScores();
    private final RefusedCalls refusals = new RefusedCalls();
    private final ReportedLoad load = new ReportedLoad();
    private final EarnedShare earned = new EarnedShare();
    private final StateHolder ofStrategy = new StateHolder();
    private final StateHolder ofClient = new StateHolder();
    private volatile long reportedAt;
    private volatile @Nullable Ejection ejection;
    private volatile boolean leaving;
    private volatile long rampStart;
    private volatile boolean ramping;

    /** Counts a completed call. */
    public void ended(Outcome outcome) {
        if (!isAccepted(outcome)) {
            countLeft();
        } else {
            countEnded();
        }
    }

    /** Counts a call that has received its response headers and is still in flight. */
    public void responded(Outcome outcome) {
        if (isAccepted(outcome)) {
            countResponded();
        }
    }

    /** Returns false for cancelled and overloaded calls, which say nothing about the instance's failure rate. */
    private static boolean isAccepted(Outcome outcome) {
        return outcome != Outcome.CANCELLED && outcome != Outcome.OVERLOADED;
    }

    public void reported(int requestsInFlight, long now) {
        reportedAt = now;
        report(requestsInFlight);
    }

    /** Discards the reported load if the report is more than one second old. */
    public void forgetOldReport(long now) {
        if (hasReport() && now - reportedAt > REPORT_VALID_NANOS) {
            forgetReport();
        }
    }

    <T> T ofStrategy(Class<T> type, Supplier<T> initial) {
        return ofStrategy.of(type, initial);
    }

    public <T> T ofClient(Class<T> type, Supplier<T> initial) {
        return ofClient.of(type, initial);
    }

    public @Nullable Ejection ejection() {
        return ejection;
    }

    public void eject(Ejection begun) {
        ejection = begun;
        leaving = true;
    }

    /**
     * Returns whether the instance is leaving, for example because it was just ejected or removed. The routing plan
     * still contains a leaving instance until the plan is recompiled, so picks must skip the instance.
     */
    public boolean isLeaving() {
        return leaving;
    }

    public void leaving(boolean now) {
        if (leaving != now) { // Every pick reads this field, and each write would invalidate its cache line.
            leaving = now;
        }
    }

    /** Schedules the next probe of an unreachable instance for {@code probeNanos}. */
    public void postpone(Ejection unreachable, long probeNanos) {
        ejection = new Ejection(unreachable.cause, unreachable.reason, probeNanos, unreachable.probes + 1);
    }

    public void returned() {
        ejection = null;
        leaving = false;
    }

    /** Returns whether the instance joined a running service or restarted within the last {@code nanos} nanoseconds. */
    public boolean startedWithin(long nanos, long now) {
        return ramping && now - rampStart < nanos;
    }

    /** Starts or restarts the instance's slow start. */
    void ramp(long now) {
        rampStart = now;
        ramping = true;
        earned.reset(now);
    }

    /**
     * Returns the factor that scales the instance's weight. The factor combines the health score, overload rejections,
     * reported load and slow start.
     */
    public double share(SlowStart slowStart, long now) {
        return health.share * refusals.share() * load.share() * startShare(slowStart, now);
    }

    /** Returns the slow start factor of the instance, from 0 to 1. */
    public double startShare(SlowStart slowStart, long now) {
        if (!ramping) {
            return 1;
        }
        return slowStart.isEarned() ? earned.share() : slowStart.factor(now - rampStart);
    }

    public EarnedShare earned() {
        return earned;
    }

    public RefusedCalls refusals() {
        return refusals;
    }

    public ReportedLoad reportedLoad() {
        return load;
    }

    public InstanceScores health() {
        return health;
    }

    /**
     * The cause and duration of an ejection.
     *
     * @param untilNanos the expected end of the ejection, or the time of the next probe if the instance is unreachable
     * @param probes the sequence number of the next probe
     */
    public record Ejection(Cause cause, String reason, long untilNanos, int probes) {
        public enum Cause {
            FAILING,
            UNREACHABLE,
            CLIENT
        }

        public boolean isDue(long now) {
            return now - untilNanos >= 0;
        }
    }

    /** The number of calls and failures in a time window. */
    public record Window(long calls, long failures) {
        public static final Window NONE = new Window(0, 0);

        public Window with(Window other) {
            return new Window(calls + other.calls, failures + other.failures);
        }

        public Window without(Window part) {
            return new Window(calls - part.calls, failures - part.failures);
        }

        Window halved() {
            return new Window(calls / 2, failures / 2);
        }

        public double failureShare() {
            return (double) failures / calls;
        }

        /**
         * Returns how strongly the counts suggest that this window's failure rate is higher than the rate in
         * {@code others}. The result is a log-likelihood ratio.
         */
        public double evidenceAgainst(Window others) {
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
