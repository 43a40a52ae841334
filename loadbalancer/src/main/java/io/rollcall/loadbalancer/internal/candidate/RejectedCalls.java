package io.rollcall.loadbalancer.internal.candidate;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how many calls one instance rejected because of overload or a quota. Also stores the resulting weight factor.
 *
 * <p><em>Concurrency:</em> thread-safe. Accepted calls do not take the lock.
 */
public final class RejectedCalls {
    /**
     * An instance gets only minimal traffic if it accepts far fewer calls than the other instances. This value is the
     * threshold for the ratio of the two acceptance rates.
     */
    public static final double MIN_ACCEPTANCE_RATIO = 0.1;
    /**
     * The maximum number of recent calls from which the rejection rate is computed. With few calls, the rate reacts
     * quickly to changes.
     */
    private static final int MAX_WINDOW_CALLS = 64;

    private static final Duration MAX_WAIT = Duration.ofMinutes(5);
    /** An instance that has accepted no call for this long counts as overloaded, even if it gets only one key. */
    private static final long ACCEPTED_VALID_NANOS = Duration.ofSeconds(10).toNanos();

    @GuardedBy("this")
    private int newRejections;

    @GuardedBy("this")
    private long previousAcceptedCalls;

    @GuardedBy("this")
    private long retryAfterStartNanos;

    @GuardedBy("this")
    private long retryAfterNanos;

    @GuardedBy("this")
    private Window window = Window.NONE;

    private volatile double share = 1;

    @GuardedBy("this")
    private @Nullable String rejectedKey;

    @GuardedBy("this")
    private long acceptedAtRejection;

    @GuardedBy("this")
    private long lastAcceptanceNanos;

    public synchronized void recordRejection() {
        newRejections++;
    }

    /**
     * Records the hash key of a rejected call. Returns true if the key has probably exceeded a quota: the previous
     * rejection had the same key, and the instance still accepts calls. Accepted calls of the same key count too,
     * because a quota lets some calls through.
     *
     * @param key the hash key, or null if the request has none
     * @param acceptedCalls the total number of accepted calls, modulo 2^32
     */
    public synchronized boolean recordRejectedKey(@Nullable String key, long acceptedCalls, long now) {
        if (acceptedCalls != acceptedAtRejection) {
            acceptedAtRejection = acceptedCalls;
            lastAcceptanceNanos = now;
        }
        boolean isRepeated = key != null && key.equals(rejectedKey);
        rejectedKey = key;
        return isRepeated && acceptedCalls > 0 && now - lastAcceptanceNanos < ACCEPTED_VALID_NANOS;
    }

    /** Records a {@code Retry-After} delay, capped at five minutes. */
    public synchronized void recordRetryAfter(Duration delay, long now) {
        retryAfterStartNanos = now;
        retryAfterNanos = delay.compareTo(MAX_WAIT) < 0 ? delay.toNanos() : MAX_WAIT.toNanos();
    }

    /** Returns the remaining {@code Retry-After} delay in nanoseconds, or 0 if there is none. */
    public synchronized long remainingWait(long now) {
        return retryAfterNanos == 0 ? 0 : Math.max(0, retryAfterNanos - (now - retryAfterStartNanos));
    }

    /**
     * Adds the calls since the last update to the recent counts, and returns those counts. {@code acceptedCalls} is the
     * total number of accepted calls, modulo 2^32.
     */
    public synchronized Window update(long acceptedCalls) {
        long newAcceptedCalls = (acceptedCalls - previousAcceptedCalls) & 0xffff_ffffL;
        long rejections = window.rejections() + newRejections;
        window = new Window(window.calls() - window.rejections() + newAcceptedCalls + rejections, rejections);
        previousAcceptedCalls = acceptedCalls;
        newRejections = 0;
        while (window.calls() > MAX_WINDOW_CALLS) {
            window = window.halveCounts();
        }
        return window;
    }

    /** Returns the number of recent calls and rejections. */
    public synchronized Window window() {
        return window;
    }

    /**
     * Halves the counts of recent calls and rejections, so that old rejections lose their effect. The counts are kept
     * while the instance receives no traffic at all. Returns true if any rejections remain or the instance's weight is
     * still reduced.
     */
    public synchronized boolean decayCounts() {
        window = share == 0 ? window : window.halveCounts();
        return share < 1 || window.rejections() + newRejections > 0;
    }

    /** Returns the factor that scales the instance's weight, from 0 to 1. */
    public double share() {
        return share;
    }

    /** Returns whether the instance rejects nearly all calls, while other instances accept them. */
    public boolean rejectsNearlyAll() {
        return share < MIN_ACCEPTANCE_RATIO;
    }

    public void setShare(double share) {
        this.share = share;
    }

    /** Returns the rejection rate as a phrase for explanations. */
    @Override
    public String toString() {
        Window currentWindow = window();
        return String.format(
                Locale.ROOT,
                "refused %.0f%% of its latest %d calls",
                100 * currentWindow.rejectedShare(),
                currentWindow.calls());
    }

    /** The number of recent calls, and how many of them were rejected. */
    public record Window(long calls, long rejections) {
        public static final Window NONE = new Window(0, 0);

        public Window plus(Window other) {
            return new Window(calls + other.calls, rejections + other.rejections);
        }

        public Window minus(Window part) {
            return new Window(calls - part.calls, rejections - part.rejections);
        }

        Window halveCounts() {
            return new Window(calls / 2, rejections / 2);
        }

        public double rejectedShare() {
            return (double) rejections / calls;
        }

        /**
         * Returns how strongly the counts suggest that this window's rejection rate is higher than the rate in
         * {@code peers}. The result is a log-likelihood ratio.
         */
        public double evidenceAgainst(Window peers) {
            boolean isWorse = rejections > 0 && peers.calls > 0 && rejectedShare() > peers.rejectedShare();
            return isWorse ? likelihood() + peers.likelihood() - plus(peers).likelihood() : 0;
        }

        private double likelihood() {
            return rejections == 0 || rejections == calls
                    ? 0
                    : rejections * Math.log(rejectedShare()) + (calls - rejections) * Math.log(1 - rejectedShare());
        }
    }
}
