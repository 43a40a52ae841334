package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.CandidateStats.Window;
import java.util.Locale;

/**
 * The calls that one instance refused because it is full or a quota is spent, and the share that it therefore gets.
 *
 * <p><em>Concurrency:</em> under this object's lock, which a call that is accepted at once does not take.
 */
final class RefusedCalls {
    /** How many of the latest calls count: few, so that a change is seen soon. */
    private static final int REMEMBERED = 64;

    private int counted;
    private long acceptedBefore;
    private long askedAt;
    private long waitNanos;
    private Window latest = Window.NONE;
    private volatile double share = 1;

    synchronized void refused() {
        counted++;
    }

    /** The instance asked for no calls for {@code nanos}. */
    synchronized void wait(long nanos, long now) {
        askedAt = now;
        waitNanos = nanos;
    }

    /** How much longer the instance wants no calls, in nanoseconds; 0 if it takes them. */
    synchronized long remainingWait(long now) {
        return waitNanos == 0 ? 0 : Math.max(0, waitNanos - (now - askedAt));
    }

    /** Adds what is new to the latest calls. {@code accepted}: all that were not refused so far, modulo 2^32. */
    synchronized Window update(long accepted) {
        long taken = (accepted - acceptedBefore) & 0xffff_ffffL;
        long refused = Math.max(0, latest.failures() + counted);
        latest = new Window(latest.calls() - latest.failures() + taken + refused, refused);
        acceptedBefore = accepted;
        counted = 0;
        while (latest.calls() > REMEMBERED) {
            latest = latest.halved();
        }
        return latest;
    }

    /** The latest calls, and how many of them were refused. */
    synchronized Window latest() {
        return latest;
    }

    /** Forgets half of what is known, unless there can be no news; false if nothing is left to forget. */
    synchronized boolean fade() {
        latest = share == 0 ? latest : latest.halved();
        return share < 1 || latest.failures() + counted > 0;
    }

    /** The part of its weight that the instance gets, 0 to 1. */
    double share() {
        return share;
    }

    void share(double now) {
        share = now;
    }

    /** For explanations: {@code refused 31% of its latest 32 calls}. */
    @Override
    public String toString() {
        Window known = latest();
        return String.format(
                Locale.ROOT, "refused %.0f%% of its latest %d calls", 100 * known.failureShare(), known.calls());
    }
}
