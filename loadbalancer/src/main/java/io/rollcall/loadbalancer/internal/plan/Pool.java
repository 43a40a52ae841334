package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.CandidateStats;
import io.rollcall.loadbalancer.internal.candidate.PoolKey;
import io.rollcall.loadbalancer.internal.candidate.PoolTag;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.model.RequestContext;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The candidates of one destination, together with their compiled picker. This record is immutable.
 *
 * @param key identifies the destination
 * @param scope summarizes all instances that the pool's requests may reach
 * @param candidates the tagged candidates, of which there is at least one
 * @param tag the tag of this pool
 * @param picker the picker that the strategy compiled for these candidates
 * @param retryOrder the order in which retries try the candidates, or null if no preference ranks them
 * @param standbys the statistics of the candidates that are {@link Standbys}, or null if the pool needs none
 */
public record Pool(
        PoolKey key,
        Scope scope,
        List<TrackedCandidate> candidates,
        PoolTag tag,
        Picker picker,
        @Nullable Comparator<Candidate> retryOrder,
        @Nullable Set<CandidateStats> standbys)
        implements RouteTarget {

    @Override
    public Pool poolFor(RequestContext request, boolean takesTurn) {
        return this;
    }

    public TrackedCandidate pick(RequestContext request) {
        TrackedCandidate candidate = tag.requireMember(picker.pick(request));
        if (standbys != null && standbys.contains(candidate.stats())) {
            candidate.stats().recordExcessCall(key);
        }
        return candidate;
    }

    /** Returns the candidate that the next {@link #pick} would return. */
    public TrackedCandidate peek(RequestContext request) {
        return tag.requireMember(picker.peek(request));
    }

    /** Extends {@code isExcluded} to the candidates that rank below the best remaining candidate. */
    Predicate<Candidate> excludeLowerRanks(Predicate<Candidate> isExcluded) {
        Comparator<Candidate> order = retryOrder;
        if (order == null) {
            return isExcluded;
        }
        return candidates.stream()
                .filter(isExcluded.negate())
                .min(order)
                .map(best -> isExcluded.or(candidate -> order.compare(candidate, best) > 0))
                .orElse(isExcluded);
    }

    /** Picks another candidate for a retry, or returns null if the strategy leaves the choice to the balancer. */
    @Nullable
    TrackedCandidate pickOther(RequestContext request, Predicate<Candidate> tried) {
        Candidate alternative = picker.pickOther(request, tried);
        return alternative == null ? null : tag.requireMember(alternative);
    }
}
