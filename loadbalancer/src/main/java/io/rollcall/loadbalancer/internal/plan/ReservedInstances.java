package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.CandidateStats;
import io.rollcall.loadbalancer.internal.candidate.PoolKey;
import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import io.rollcall.loadbalancer.route.Destination;
import io.rollcall.loadbalancer.route.InternalRouting;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Metadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps ordinary calls away from the instances that are not meant for them, for as long as an ordinary instance
 * {@linkplain TrackedCandidate#worksAtAll works at all}:
 *
 * <ul>
 *   <li>The default pool lacks each destination with weight 0, and each version that only routes with a condition name.
 *   <li>Each pool lacks its previews, if the policy has no lane header by which a request could ask for them.
 * </ul>
 *
 * <p>This class is not thread-safe.
 */
final class ReservedInstances {
    private final SubsetIndex index;
    /** The pool for the requests that no route of the policy takes. */
    private final PoolKey defaultPool;

    private final Set<CandidateStats> reservedVersions = new HashSet<>();
    private final boolean avoidsPreviews;

    ReservedInstances(PlanInputs inputs, SubsetIndex index, List<FailoverOrder> orders) {
        this.index = index;
        Subset unroutedInstances = inputs.unroutedInstances();
        boolean hasDefaultRoute = !unroutedInstances.equals(Subset.all());
        this.defaultPool = hasDefaultRoute ? PoolKey.destination(orders.size(), unroutedInstances) : PoolKey.ANY;
        this.avoidsPreviews = inputs.policy().laneHeader() == null
                && TrackedCandidate.anyMatch(inputs.candidates(), ReservedInstances::hasLane)
                && inputs.policy().preferred().stream().noneMatch(s -> InternalRouting.hasKey(s, Metadata.LANE));
        reserveVersions(hasDefaultRoute ? orders.subList(0, orders.size() - 1) : orders);
    }

    private void reserveVersions(List<FailoverOrder> orders) {
        List<Subset> ordinarySubsets = new ArrayList<>();
        List<Subset> reservedSubsets = new ArrayList<>();
        for (FailoverOrder order : orders) {
            Route route = order.route();
            if (route.condition() == null) {
                ordinarySubsets.addAll(route.fallbacks());
            }
            for (Destination destination : route.destinations()) {
                if (route.condition() == null && destination.weight() > 0) {
                    ordinarySubsets.add(destination.subset());
                } else if (destination.weight() == 0
                        || InternalRouting.hasKey(destination.subset(), Metadata.VERSION)) {
                    reservedSubsets.add(destination.subset());
                }
            }
        }
        if (reservedSubsets.isEmpty()) {
            return;
        }
        Set<CandidateStats> workingInstances = new HashSet<>();
        for (Subset subset : ordinarySubsets) {
            TrackedCandidate.filter(index.membersOf(subset), TrackedCandidate::worksAtAll)
                    .forEach(member -> workingInstances.add(member.stats()));
        }
        for (Subset subset : reservedSubsets) {
            List<TrackedCandidate> members = index.membersOf(subset);
            // A range that includes ordinary instances states a minimum version, and sets nothing aside.
            if (!workingInstances.isEmpty() && members.stream().noneMatch(c -> workingInstances.contains(c.stats()))) {
                members.forEach(member -> reservedVersions.add(member.stats()));
            }
        }
    }

    /** Returns the members of a pool without the reserved instances. Do not modify the list. */
    List<TrackedCandidate> unreservedMembersOf(PoolKey key) {
        List<TrackedCandidate> members = index.membersOf(key.subset());
        if (!reservedVersions.isEmpty() && key.equals(defaultPool)) {
            members = TrackedCandidate.filter(members, member -> !reservedVersions.contains(member.stats()));
        }
        return avoidsPreviews ? removePreviews(members) : members;
    }

    /** Returns the instances that get the requests which no route of the policy takes. */
    List<TrackedCandidate> defaultMembers() {
        return unreservedMembersOf(defaultPool);
    }

    /** A lane that outnumbers the instances without a lane is no preview, but the fleet itself. */
    private static List<TrackedCandidate> removePreviews(List<TrackedCandidate> members) {
        List<TrackedCandidate> sharedMembers = TrackedCandidate.filter(members, member -> !hasLane(member));
        if (!TrackedCandidate.anyMatch(sharedMembers, TrackedCandidate::worksAtAll)) {
            return members;
        }
        Set<String> previewLanes = new HashSet<>();
        TrackedCandidate.groupByMetadata(Metadata.LANE, members).forEach((lane, laneMembers) -> {
            if (TrackedCandidate.filter(laneMembers, TrackedCandidate::takesTraffic)
                            .size()
                    <= sharedMembers.size()) {
                previewLanes.add(lane);
            }
        });
        return TrackedCandidate.filter(
                members, c -> !previewLanes.contains(c.instance().metadata(Metadata.LANE)));
    }

    private static boolean hasLane(TrackedCandidate candidate) {
        return candidate.instance().metadata(Metadata.LANE) != null;
    }

    /** Explains why a pool lacks {@code candidate}. */
    String explain(TrackedCandidate candidate) {
        return reservedVersions.contains(candidate.stats())
                ? "in a destination with weight 0 or for other requests"
                : "a preview in lane " + candidate.instance().metadata(Metadata.LANE);
    }
}
