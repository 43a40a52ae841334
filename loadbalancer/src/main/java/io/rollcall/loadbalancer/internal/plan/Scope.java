package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.TrackedCandidate;
import java.util.List;

/**
 * Summarizes all instances that a request may reach. On a strict route, a request may reach the instances of its
 * destination and of the route's fallbacks. On other routes, a request may reach all instances that the policy allows.
 * A destination uses ejected or draining instances only if the request cannot reach a better instance.
 *
 * @param unreachable whether all eligible instances are unreachable. In that case the balancer uses them all, because
 *     the client's network is the likely cause.
 * @param draining whether draining instances are used because no instance is up
 * @param anyHealthy whether any instance that may receive traffic is not ejected
 */
public record Scope(boolean unreachable, boolean draining, boolean anyHealthy) {
    /** The scope of a request that may reach an instance that is up and not ejected. */
    static final Scope HEALTHY = new Scope(false, false, true);

    static Scope of(List<TrackedCandidate> members, boolean drainingAsLastResort) {
        List<TrackedCandidate> reachableMembers = TrackedCandidate.filter(members, c -> !c.isUnreachable());
        boolean unreachable = reachableMembers.size() < members.size()
                && reachableMembers.stream()
                        .noneMatch(c -> c.takesTraffic() || (drainingAsLastResort && c.isDraining()));
        List<TrackedCandidate> usableMembers = unreachable ? members : reachableMembers;
        boolean draining = drainingAsLastResort
                && usableMembers.stream().noneMatch(TrackedCandidate::takesTraffic)
                && usableMembers.stream().anyMatch(TrackedCandidate::isDraining);
        boolean anyHealthy = usableMembers.stream().anyMatch(c -> isEligible(c, draining) && !c.isEjected());
        return new Scope(unreachable, draining, anyHealthy);
    }

    static boolean isEligible(TrackedCandidate candidate, boolean draining) {
        return draining ? candidate.isDraining() : candidate.takesTraffic();
    }
}
