package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.CandidateStats.Window;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gives an instance that refuses calls, because it is full, a smaller share: what it accepts of its latest calls,
 * beside what the others accept. If all refuse alike, because a quota of the caller is spent, all keep their shares. An
 * instance that refuses nearly everything gets a few calls, so that its recovery is seen, or none for as long as it
 * asked for.
 *
 * <p><em>Concurrency:</em> refusals are noted by any thread; shares are adjusted under the balancer's lock.
 */
final class OverloadedInstances {
    /** The logarithm of the odds against chance from which a difference counts: a thousand to one. */
    private static final double CERTAIN = Math.log(1e3);
    /** Shares change in steps, so that plans are not compiled needlessly. */
    private static final double STEP = 0.05;
    /** An instance that accepts less than this refuses nearly everything. */
    private static final double NEARLY_NOTHING = 0.1;
    /** With fewer calls, it may be chance that nearly all were refused. */
    private static final int MIN_CALLS = 10;

    private static final Duration MAX_WAIT = Duration.ofMinutes(5);
    private static final long FADE_NANOS = Duration.ofSeconds(2).toNanos();

    private final AtomicInteger refusals = new AtomicInteger();
    private volatile boolean refusing;
    private long fadedAt;

    OverloadedInstances(long now) {
        this.fadedAt = now;
    }

    /**
     * Notes a refused call. True if shares should be {@linkplain #adjust adjusted} before the next tick: after the
     * first, second, fourth, eighth … refusal since the last.
     */
    boolean note(Selection call) {
        refusing = true;
        of(call).refused();
        return Integer.bitCount(refusals.incrementAndGet()) == 1;
    }

    private static RefusedCalls of(Selection call) {
        return call.candidate().stats().refusals();
    }

    /** Lets old refusals fade, and adjusts the shares. */
    void tick(List<TrackedCandidate> all, long now) {
        refusals.set(0);
        if (!refusing) {
            fadedAt = now;
            return;
        }
        adjust(all, now);
        if (now - fadedAt >= FADE_NANOS) {
            fadedAt = now;
            refusing = false; // A refusal from now on sets it again.
            for (TrackedCandidate candidate : all) {
                if (candidate.stats().refusals().fade()) {
                    refusing = true;
                }
            }
        }
    }

    /** The instance of {@code call} asked for no calls for a time. */
    void wait(Selection call, Duration wait, long now) {
        of(call).wait(wait.compareTo(MAX_WAIT) < 0 ? wait.toNanos() : MAX_WAIT.toNanos(), now);
    }

    /** Adjusts the share of each instance; true if any has changed. */
    boolean adjust(List<TrackedCandidate> all, long now) {
        Window total = Window.NONE;
        for (TrackedCandidate candidate : all) {
            total = total.with(
                    candidate.stats().refusals().update(candidate.stats().ended()));
        }
        boolean changed = false;
        for (TrackedCandidate candidate : all) {
            RefusedCalls refusals = candidate.stats().refusals();
            double share = share(refusals, total, now);
            if (Math.abs(share - refusals.share()) > STEP * 3 / 4) {
                refusals.share(Math.rint(share / STEP) * STEP);
                changed = true;
            }
        }
        return changed;
    }

    private static double share(RefusedCalls refusals, Window total, long now) {
        Window own = refusals.latest();
        Window others = total.without(own);
        if (own.evidenceAgainst(others) < CERTAIN) {
            return 1;
        }
        double share = (1 - own.failureShare()) / (1 - others.failureShare());
        if (share >= NEARLY_NOTHING) {
            return share;
        }
        return own.calls() >= MIN_CALLS && refusals.remainingWait(now) > 0 ? 0 : STEP;
    }
}
