package io.rollcall.loadbalancer.internal.candidate;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Locale;

/**
 * Measures how certain it is that one instance has more bad calls than the other instances. A bad call is, for example,
 * a failed call or a slow call. The score is a log-likelihood ratio in bits, and a higher score is worse.
 *
 * <p><em>Concurrency:</em> thread-safe. A good call takes no lock, unless there were recent bad calls.
 */
public final class Score {
    /**
     * When an instance's score reaches this value, its share of the traffic is halved. One bad call is never enough to
     * reach this value.
     */
    static final double SUSPECT_BITS = 6.5;
    /** An instance is ejected when its failure score reaches this value. */
    public static final double EJECTION_BITS = 18.5;
    /** An ejection ends when the instance's score drops below this value. */
    public static final double RETURN_BITS = 15.5;

    public static final double MAX_BITS = 21.5;
    /**
     * An instance's traffic share is halved at most this many times. The maximum is reached at a score of
     * {@link #EJECTION_BITS}.
     */
    public static final int MAX_HALVINGS = 7;

    public static final int HISTORY_CALLS = Integer.SIZE;
    private static final double BITS_PER_HALVING = 2;
    private static final long HISTORY_VALID_NANOS = Duration.ofMinutes(2).toNanos();

    private volatile double bits;
    /** One bit for each of the last 32 calls. A set bit marks a bad call, and the lowest bit is the latest call. */
    private volatile int history;
    /**
     * The number of calls that {@code history} describes, at most 32. Counting restarts when the score is 0 and no
     * recent call was bad.
     */
    @GuardedBy("this")
    private int calls;

    @GuardedBy("this")
    private long lastCallNanos;
    /**
     * The points that the current run of consecutive bad calls has added to the score. Unlike the score, this value
     * does not decay.
     */
    @GuardedBy("this")
    private double runBits;

    /**
     * Records a call and adds {@code evidence} to the score. The evidence is positive for a bad call and negative for a
     * good call.
     *
     * @param overlapNanos concurrent calls that complete within this time together count as one call. Pass 0 if the
     *     call did not overlap with another call.
     */
    public synchronized void add(boolean bad, double evidence, double overlapNanos, long now) {
        double weight =
                overlapNanos == 0 || isClean() ? 1 : Math.min(1, Math.max(0, now - lastCallNanos) / overlapNanos);
        calls = isClean() ? 1 : Math.min(HISTORY_CALLS, calls + 1);
        lastCallNanos = now;
        history = history << 1 | (bad ? 1 : 0);
        if (!bad && runBits >= EJECTION_BITS) {
            bits /= 2; // The first good call after an outage suggests that the outage is over.
        }
        runBits = bad ? runBits + weight * evidence : 0;
        bits = Math.max(0, Math.min(MAX_BITS, bits + weight * evidence));
    }

    /**
     * Undoes the decay of the score. While calls keep failing, the time between those calls must not lower the score.
     */
    public synchronized void restoreRun() {
        bits = Math.max(bits, Math.min(MAX_BITS, runBits));
    }

    /**
     * Forgets the old bad calls of an idle instance. Those calls would otherwise raise the service's average, and make
     * failures of other instances look normal.
     */
    public void clearHistoryIfIdle(long now) {
        if (history != 0 && bits == 0) {
            synchronized (this) {
                history = now - lastCallNanos < HISTORY_VALID_NANOS ? history : 0;
            }
        }
    }

    /** Subtracts {@code amount} from the score, and caps the result at {@code max}. */
    public void lower(double amount, double max) {
        if (bits > 0) {
            synchronized (this) {
                bits = Math.max(0, Math.min(max, bits - amount));
            }
        }
    }

    public double bits() {
        return bits;
    }

    public boolean isClean() {
        return history == 0 && bits == 0;
    }

    /** Returns how many times the instance's traffic share should be halved because of this score. */
    public int halvings() {
        return bits < SUSPECT_BITS ? 0 : Math.min(MAX_HALVINGS, 1 + (int) ((bits - SUSPECT_BITS) / BITS_PER_HALVING));
    }

    /** Returns how many of the last {@code count} calls were bad, for a count of 1 to 32. */
    public int countRecentBadCalls(int count) {
        return Integer.bitCount(history << Integer.SIZE - count);
    }

    /** Returns whether each of the last 32 calls was bad. */
    public boolean hasOnlyBadCalls() {
        return countRecentBadCalls(HISTORY_CALLS) == HISTORY_CALLS;
    }

    /** Returns whether at least one of the last eight calls was good. */
    public boolean hasRecentGoodCall() {
        return hasGoodCallAmong(8);
    }

    /** Returns whether one of the last {@code count} calls was good. Calls before the first bad call do not count. */
    synchronized boolean hasGoodCallAmong(int count) {
        int recentCalls = Math.min(calls, count);
        return recentCalls > 0 && countRecentBadCalls(recentCalls) < recentCalls;
    }

    /** Returns a phrase such as {@code 18 of its last 20 calls}. */
    @Override
    public synchronized String toString() {
        return String.format(Locale.ROOT, "%d of its last %d calls", Integer.bitCount(history), calls);
    }
}
