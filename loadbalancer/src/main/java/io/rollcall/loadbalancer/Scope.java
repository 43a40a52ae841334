package io.rollcall.loadbalancer;

import java.util.List;

/**
 * All instances that a request may reach: the instances of its destination and fallbacks if its route is strict,
 * otherwise all that the policy allows. A destination gives way to others in its scope, and only uses unhealthy or
 * draining instances if the scope has nothing better.
 *
 * @param unreachable whether no connection can be made to any that could serve: the caller's own network is in doubt,
 *     and all are used
 * @param draining whether no instance is up, so that draining instances are used
 * @param eligible how many may take traffic
 * @param healthy how many of the eligible instances are not ejected
 */
record Scope(boolean unreachable, boolean draining, int eligible, int healthy) {

    /** The scope of instances that all take their full traffic. */
    static Scope ofServing(int instances) {
        return new Scope(false, false, instances, instances);
    }

    static Scope of(List<TrackedCandidate> members, boolean drainingAsLastResort) {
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
