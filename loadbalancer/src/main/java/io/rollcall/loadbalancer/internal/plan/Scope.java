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
 * @param eligible the number of instances that may receive traffic
 * @param healthy the number of eligible instances that are not ejected
 */
public record Scope(boolean unreachable, boolean draining, int eligible, int healthy) {

    /** Returns a scope in which all instances are eligible and healthy. */
    static Scope ofServing(int instances) {
        return new Scope(false, false, instances, instances);
    }

    public static Scope of(List<TrackedCandidate> members, boolean drainingAsLastResort) {
        List<TrackedCandidate> reachable = TrackedCandidate.filter(members, member -> !member.isUnreachable());
        Scope scope = of(false, reachable, drainingAsLastResort);
        return scope.eligible > 0 || reachable.size() == members.size()
                ? scope
                : of(true, members, drainingAsLastResort);
    }

    private static Scope of(boolean unreachable, List<TrackedCandidate> members, boolean drainingAsLastResort) {
        boolean draining = drainingAsLastResort && !anyTakesTraffic(members);
        int eligible = 0;
        int healthy = 0;
        for (TrackedCandidate member : members) {
            if (draining ? member.isDraining() : member.takesTraffic()) {
                eligible++;
                healthy += member.isEjected() ? 0 : 1;
            }
        }
        return new Scope(unreachable, draining && eligible > 0, eligible, healthy);
    }

    private static boolean anyTakesTraffic(List<TrackedCandidate> members) {
        for (TrackedCandidate member : members) {
            if (member.takesTraffic()) {
                return true;
            }
        }
        return false;
    }

    boolean isEligible(TrackedCandidate candidate) {
        return draining ? candidate.isDraining() : candidate.takesTraffic();
    }
}
