package io.rollcall.loadbalancer.internal.candidate;

import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how many calls one instance rejected because of overload or a quota. Also stores the resulting weight factor.
 *
 * <p><em>Concurrency:</em> the counters are guarded by this object's monitor. Accepted calls do not take the lock.
 */
public final class RejectedCalls {
    /**
     * The maximum number of recent calls from which the rejection rate is computed. With few calls, the rate reacts
     * quickly to changes.
     */
    private static final int REMEMBERED = 64;

    private static final Duration MAX_WAIT = Duration.ofMinutes(5);
    /** An instance that has accepted no call for this long counts as overloaded, even if it gets only one key. */
    private static final long ACCEPTED_VALID_NANOS = Duration.ofSeconds(10).toNanos();

    private int counted;
    private long acceptedBefore;
    private long askedAt;
    private long waitNanos;
    private Window latest = Window.NONE;
    private volatile double share = 1;
    private @Nullable String rejectedKey;
    private long acceptedAtRejection;
    private long seenAcceptingAt;

    public synchronized void recordRejection() {
        counted++;
    }

    /**
     * Records the hash key of a rejected call. Returns true if the key has probably exceeded a quota: the previous
     * rejection had the same key, and the instance still accepts calls. Accepted calls of the same key count too,
     * because a quota lets some calls through.
     *
     * @param key the hash key, or null if the request has none
     * @param accepted the total number of accepted calls, modulo 2^32
     */
    public synchronized boolean recordRejectedKey(@Nullable String key, long accepted, long now) {
        if (accepted != acceptedAtRejection) {
            acceptedAtRejection = accepted;
            seenAcceptingAt = now;
        }
        boolean isRepeated = key != null && key.equals(rejectedKey);
        rejectedKey = key;
        return isRepeated && accepted > 0 && now - seenAcceptingAt < ACCEPTED_VALID_NANOS;
    }

    /** Records a {@code Retry-After} delay, capped at five minutes. */
    public synchronized void retryAfter(Duration wait, long now) {
        askedAt = now;
        waitNanos = wait.compareTo(MAX_WAIT) < 0 ? wait.toNanos() : MAX_WAIT.toNanos();
    }

    /** Returns the remaining {@code Retry-After} delay in nanoseconds, or 0 if there is none. */
    public synchronized long remainingWait(long now) {
        return waitNanos == 0 ? 0 : Math.max(0, waitNanos - (now - askedAt));
    }

    /**
     * Adds the calls since the last update to the recent counts, and returns those counts. {@code accepted} is the
     * total number of accepted calls, modulo 2^32.
     */
    public synchronized Window update(long accepted) {
        long taken = (accepted - acceptedBefore) & 0xffff_ffffL;
        long rejected = latest.rejected() + counted;
        latest = new Window(latest.calls() - latest.rejected() + taken + rejected, rejected);
        acceptedBefore = accepted;
        counted = 0;
        while (latest.calls() > REMEMBERED) {
            latest = latest.halveCounts();
        }
        return latest;
    }

    /** Returns the number of recent calls and rejections. */
    public synchronized Window latest() {
        return latest;
    }

    /**
     * Halves the counts of recent calls and rejections, so that old rejections lose their effect. The counts are kept
     * while the instance receives no traffic at all. Returns true if any rejections remain or the instance's weight is
     * still reduced.
     */
    public synchronized boolean fade() {
        latest = share == 0 ? latest : latest.halveCounts();
        return share < 1 || latest.rejected() + counted > 0;
    }

    /** Returns the factor that scales the instance's weight, from 0 to 1. */
    public double share() {
        return share;
    }

    public void share(double now) {
        share = now;
    }

    /** Returns the rejection rate as a phrase for explanations. */
    @Override
    public String toString() {
        Window known = latest();
        return String.format(
                Locale.ROOT, "refused %.0f%% of its latest %d calls", 100 * known.rejectedShare(), known.calls());
    }

    /** The number of recent calls, and how many of them were rejected. */
    public record Window(long calls, long rejected) {
        public static final Window NONE = new Window(0, 0);

        public Window with(Window other) {
            return new Window(calls + other.calls, rejected + other.rejected);
        }

        public Window without(Window part) {
            return new Window(calls - part.calls, rejected - part.rejected);
        }

        Window halveCounts() {
            return new Window(calls / 2, rejected / 2);
        }

        public double rejectedShare() {
            return (double) rejected / calls;
        }

        /**
         * Returns how strongly the counts suggest that this window's rejection rate is higher than the rate in
         * {@code others}. The result is a log-likelihood ratio.
         */
        public double evidenceAgainst(Window others) {
            boolean worse = rejected > 0 && others.calls > 0 && rejectedShare() > others.rejectedShare();
            return worse ? likelihood() + others.likelihood() - with(others).likelihood() : 0;
        }

        private double likelihood() {
            return rejected == 0 || rejected == calls
                    ? 0
                    : rejected * Math.log(rejectedShare()) + (calls - rejected) * Math.log(1 - rejectedShare());
        }
    }
}
