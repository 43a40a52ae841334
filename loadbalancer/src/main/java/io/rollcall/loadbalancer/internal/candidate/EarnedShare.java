package io.rollcall.loadbalancer.internal.candidate;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The fraction of its full traffic share that a new instance receives during adaptive slow start.
 *
 * <p><em>Concurrency:</em> any thread may record responses. The share is changed under the balancer's lock.
 */
public final class EarnedShare {
    private final AtomicInteger credit = new AtomicInteger();
    private volatile double share = 1;
    private int total;
    private long sinceNanos;

    /** Restarts the slow start with a share of 0. */
    public void reset(long now) {
        credit.set(0);
        total = 0;
        sinceNanos = now;
        share = 0;
    }

    /** Records a response. {@code fast} is true if its latency was comparable to that of established instances. */
    public void note(boolean fast) {
        credit.addAndGet(fast ? 1 : -1);
    }

    /**
     * Adjusts the traffic share based on the responses since the last step. If most were fast, the share is multiplied
     * by 4, or by 2 if the instance still counts as {@linkplain #isSlow slow}. If most were slow, the share is halved.
     */
    public void step(boolean inAnyCase) {
        int latest = inAnyCase ? 1 : credit.getAndSet(0);
        total += latest;
        share = latest == 0 ? share : latest < 0 ? share / 2 : share * (isSlow() ? 2 : 4);
    }

    /** Returns whether most responses so far were slow, which suggests that the instance is still cold. */
    public boolean isSlow() {
        return total < 0;
    }

    /** Returns the nanoseconds since the slow start began. */
    public long age(long now) {
        return now - sinceNanos;
    }

    /** Clamps the share to the range from {@code least} to 1. */
    public void bound(double least) {
        share = Math.min(1, Math.max(share, least));
    }

    public boolean isComplete() {
        return share == 1;
    }

    /** Returns the share, from 0 to 1. */
    public double share() {
        return share;
    }
}
