package io.rollcall.loadbalancer.internal.candidate;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Counts the calls that were cancelled late since an instance last responded. A response never writes to this object.
 * It ends the run of unanswered calls by changing the instance's {@linkplain CallCounts#responses() number of
 * responses}.
 *
 * <p><em>Concurrency:</em> this class is thread-safe.
 */
public final class UnansweredCalls {
    /** Calls that are cancelled within this time count as one, because they probably have a common cause. */
    private static final long OVERLAP_NANOS = 150_000_000;
    /** A healthy instance can have this many consecutive late calls by chance. */
    private static final int MAX_BY_CHANCE = 5;

    @GuardedBy("this")
    private int responsesAtStart;

    @GuardedBy("this")
    private int count;

    @GuardedBy("this")
    private long lastCountNanos;

    /**
     * Records a late call that was sent after the instance's last response. Returns true if the call counts as a
     * timeout.
     *
     * @param responses the instance's current number of responses
     */
    public synchronized boolean recordLateCall(int responses, long now) {
        if (responses != responsesAtStart) {
            responsesAtStart = responses;
            count = 0;
        }
        if (count > 0 && now - lastCountNanos < OVERLAP_NANOS) {
            return false;
        }
        lastCountNanos = now;
        return ++count > MAX_BY_CHANCE;
    }
}
