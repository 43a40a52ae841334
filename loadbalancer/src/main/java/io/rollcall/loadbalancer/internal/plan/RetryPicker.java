package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.PoolKey;
import io.rollcall.loadbalancer.internal.candidate.PoolTag;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Picks an instance that has not yet been tried for a request. This record is thread-safe. */
public record RetryPicker(Randomness randomness) {

    public @Nullable TrackedCandidate after(
            TrackedCandidate last, Plan plan, RequestContext request, Predicate<Candidate> tried) {
        PoolTag tag = last.tag();
        return choose(plan, tag == null ? PoolKey.ANY : tag.destination(), request, tried);
    }

    /**
     * Returns an instance that the request has not tried yet, or null if all instances were tried. The search starts in
     * the destination of the previous attempt, and continues in the route's fallbacks. Ejected instances, which are
     * available in panic mode, are tried last.
     */
    public @Nullable TrackedCandidate choose(
            Plan plan, PoolKey destination, RequestContext request, Predicate<Candidate> tried) {
        List<Pool> pools = plan.poolsForRetry(request, destination);
        TrackedCandidate other = inAny(pools, request, c -> isEjected(c) || tried.test(c));
        return other != null ? other : inAny(pools, request, tried);
    }

    private static boolean isEjected(Candidate candidate) {
        return candidate instanceof TrackedCandidate tracked
                && (tracked.isEjected() || tracked.stats().isLeaving());
    }

    private @Nullable TrackedCandidate inAny(List<Pool> pools, RequestContext request, Predicate<Candidate> excluded) {
        for (Pool pool : pools) {
            TrackedCandidate other = in(pool, request, excluded);
            if (other != null) {
                return other;
            }
        }
        return null;
    }

    /** Asks the strategy for a candidate. If the strategy returns null, scans the pool from a random position. */
    private @Nullable TrackedCandidate in(Pool pool, RequestContext request, Predicate<Candidate> excluded) {
        List<TrackedCandidate> candidates = pool.candidates();
        if (candidates.stream().allMatch(excluded)) {
            return null;
        }
        TrackedCandidate other = pool.pickOther(request, excluded);
        if (other != null) {
            return other;
        }
        int start = randomness.nextInt(candidates.size());
        for (int i = 0; i < candidates.size(); i++) {
            TrackedCandidate candidate = candidates.get((start + i) % candidates.size());
            if (!excluded.test(candidate)) {
                return candidate;
            }
        }
        return null; // Another thread has just ejected the last remaining candidate.
    }
}
