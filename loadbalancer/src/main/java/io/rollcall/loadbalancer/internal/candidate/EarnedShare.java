package io.rollcall.loadbalancer.internal.candidate;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tracks how much of its normal traffic a new instance receives during adaptive slow start. This fraction is called the
 * share.
 *
 * <p><em>Concurrency:</em> any thread may record responses. The share is changed under the balancer's lock.
 */
public final class EarnedShare {
    private final AtomicInteger credit = new AtomicInteger();
    private volatile double share = 1;
    private int totalCredit;

    /** Restarts the slow start, so that the instance's traffic share begins at 0 again. */
    void reset() {
        credit.set(0);
        totalCredit = 0;
        share = 0;
    }

    /** Records a response. {@code fast} is true if its latency was comparable to that of established instances. */
    public void recordResponse(boolean fast) {
        credit.addAndGet(fast ? 1 : -1);
    }

    /**
     * Adjusts the instance's traffic share, based on the responses since the previous adjustment. If most responses
     * were slow, the share is halved. If most responses were fast, the share is multiplied by 4. However, the share
     * only doubles while the instance's overall record is {@linkplain #isSlow slow}.
     */
    public void adjustShare(boolean forceIncrease) {
        int newCredit = forceIncrease ? 1 : credit.getAndSet(0);
        totalCredit += newCredit;
        double previousShare = share;
        if (newCredit < 0) {
            share = previousShare / 2;
        } else if (newCredit > 0) {
            share = previousShare * (isSlow() ? 2 : 4);
        }
    }

    /** Returns whether most responses so far were slow, which suggests that the instance is still cold. */
    public boolean isSlow() {
        return totalCredit < 0;
    }

    /** Keeps the instance's traffic share between {@code minShare} and 1. */
    public void clampShare(double minShare) {
        share = Math.min(1, Math.max(share, minShare));
    }

    public boolean isComplete() {
        return share == 1;
    }

    /** Returns the fraction of its normal traffic that the instance receives, from 0 to 1. */
    public double share() {
        return share;
    }
}
