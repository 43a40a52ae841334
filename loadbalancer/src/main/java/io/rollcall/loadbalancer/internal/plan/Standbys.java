package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.CandidateStats;
import io.rollcall.loadbalancer.internal.candidate.Headroom;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Lets healthy instances stand in for the {@linkplain TrackedCandidate#isBroken broken} instances of one pool, if the
 * pool's working instances cannot carry the load. This is like the spillover between Envoy's priority levels, but it
 * follows the measured {@link Headroom} instead of a fixed overprovisioning factor.
 *
 * <p>A standby joins the pool with at most its own weight, so a small standby is not flooded. The broken instances keep
 * the excess calls that no standby takes. This class is not thread-safe.
 *
 * <p>If all primary instances fail only some calls, they can keep them, because an idle standby gives no comparison. If
 * they reject calls, only a retry finds the standby, so a hash strategy needs more attempts than primary instances, and
 * the calls return gradually. While an instance fails, a slow database or one tenant's 429 responses can look like
 * overload. Excess calls skip a later route with another condition, and stop at one that is strict or uses
 * {@code sameAs}.
 */
final class Standbys {
    /** No further standby is added for a smaller fraction of the missing weight. */
    private static final double MIN_UNCOVERED_FRACTION = 0.01;

    private final PlanInputs inputs;
    private final List<TrackedCandidate> members;
    private final List<TrackedCandidate> standbys = new ArrayList<>();
    private final Set<String> usedIds = new HashSet<>();
    private final double missingWeight;
    private double uncoveredWeight;

    Standbys(List<TrackedCandidate> members, PlanInputs inputs) {
        this.inputs = inputs;
        this.members = members;
        this.missingWeight = computeMissingWeight(members);
        this.uncoveredWeight = missingWeight;
        members.forEach(member -> usedIds.add(member.instance().id()));
    }

    /** Returns false if standbys would change nothing in a pool with these members. */
    static boolean mayBeNeededBy(List<TrackedCandidate> members) {
        return members.stream()
                .anyMatch(c -> c.isBroken() || c.stats().headroom().excessShare() > 0);
    }

    private static double computeMissingWeight(List<TrackedCandidate> members) {
        List<TrackedCandidate> workingMembers = TrackedCandidate.filter(members, member -> !member.isBroken());
        // A few failures alone must not move the calls of a canary or an active instance.
        if (workingMembers.isEmpty() && members.stream().anyMatch(TrackedCandidate::isEjectedOrRejecting)) {
            return members.stream().mapToDouble(c -> c.instance().weight()).sum();
        }
        return workingMembers.stream()
                .mapToDouble(c -> c.instance().weight() * c.stats().headroom().excessShare())
                .sum();
    }

    boolean needsMore() {
        return uncoveredWeight > MIN_UNCOVERED_FRACTION * missingWeight;
    }

    /** Adds standbys from the next level of the failover order as far as needed, the preferred instances first. */
    void addFrom(List<TrackedCandidate> level) {
        while (needsMore()) {
            CandidateFilter filter = new CandidateFilter(TrackedCandidate.filter(level, this::isAvailable), false);
            if (filter.candidates().isEmpty()) {
                return;
            }
            inputs.policy().preferred().forEach(subset -> filter.prefer(subset, inputs.callbacks()));
            addEvenly(filter.candidates());
        }
    }

    /** A lane gets no help from the shared instances, because they would hide its failures. */
    private boolean isAvailable(TrackedCandidate candidate) {
        return candidate.takesTraffic()
                && candidate.weight() > 0
                && !candidate.isBroken()
                && !usedIds.contains(candidate.instance().id())
                && Objects.equals(inputs.laneOf(candidate), inputs.laneOf(members.get(0)));
    }

    private void addEvenly(List<TrackedCandidate> candidates) {
        double totalWeight =
                candidates.stream().mapToDouble(TrackedCandidate::weight).sum();
        double offeredShare = Math.min(1, uncoveredWeight / totalWeight);
        for (TrackedCandidate candidate : candidates) {
            double acceptedShare = offeredShare * candidate.stats().headroom().spareShare();
            TrackedCandidate standby = candidate.withShare(candidate.share() * acceptedShare);
            standbys.add(standby);
            usedIds.add(standby.instance().id());
            uncoveredWeight -= standby.weight();
        }
    }

    Set<CandidateStats> stats() {
        return Set.copyOf(standbys.stream().map(TrackedCandidate::stats).toList());
    }

    /** Returns the members and the standbys. Broken members lose the share that other instances have taken over. */
    List<TrackedCandidate> candidates() {
        if (standbys.isEmpty()) {
            return members;
        }
        double uncoveredFraction = needsMore() ? uncoveredWeight / missingWeight : 0;
        List<TrackedCandidate> candidates = new ArrayList<>();
        for (TrackedCandidate member : members) {
            candidates.add(member.isBroken() ? reduceShare(member, uncoveredFraction) : member);
        }
        candidates.addAll(standbys);
        return TrackedCandidate.filter(candidates, candidate -> candidate.share() > 0);
    }

    /** An instance that is not ejected keeps the calls that can show its recovery. */
    private static TrackedCandidate reduceShare(TrackedCandidate member, double factor) {
        double trialShare = member.isEjected()
                ? 0
                : Math.scalb(
                        member.stats().rejections().share(),
                        -member.stats().health().halvings());
        return member.withShare(Math.min(member.share(), Math.max(trialShare, member.share() * factor)));
    }
}
