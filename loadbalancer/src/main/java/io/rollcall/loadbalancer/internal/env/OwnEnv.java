package io.rollcall.loadbalancer.internal.env;

import io.rollcall.loadbalancer.route.InternalRouting;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Restricts a policy to the environments of its caller, and to the instances without an environment. A {@code require}
 * or {@code prefer} that names {@code env} lifts the restriction, and so does requiring {@link Subset#all()}. A
 * destination or fallback that names {@code env} lifts it only for itself. This record is immutable.
 *
 * @param names the caller's environments
 * @param required the instances that no call may leave. This is every instance if a route names {@code env}.
 * @param routes the policy's routes, whose subsets include the restriction where {@code required} does not
 * @param unrouted the instances for the calls that no route takes, where {@code required} does not restrict them
 */
public record OwnEnv(Set<String> names, Subset required, List<Route> routes, Subset unrouted) {

    /** Applies the caller's environments, which may be empty, to the parts of a policy. */
    public static OwnEnv of(Set<String> names, List<Subset> required, List<Subset> preferred, List<Route> routes) {
        if (names.isEmpty()
                || required.contains(Subset.all())
                || Stream.concat(required.stream(), preferred.stream()).anyMatch(OwnEnv::namesEnv)) {
            return new OwnEnv(names, Subset.all(), routes, Subset.all());
        }
        Subset ownInstances = InternalRouting.anyEnv(names, /* includesAbsent= */ true);
        if (routes.stream().flatMap(InternalRouting::subsets).noneMatch(OwnEnv::namesEnv)) {
            return new OwnEnv(names, ownInstances, routes, Subset.all());
        }
        List<Route> confinedRoutes = new ArrayList<>();
        for (Route route : routes) {
            if (prefersOwnEnv(route, names)) {
                confinedRoutes.addAll(routes.subList(confinedRoutes.size(), routes.size()));
                return new OwnEnv(names, Subset.all(), confinedRoutes, Subset.all());
            }
            confinedRoutes.add(
                    InternalRouting.withSubsets(route, subset -> namesEnv(subset) ? subset : subset.and(ownInstances)));
        }
        return new OwnEnv(names, Subset.all(), confinedRoutes, ownInstances);
    }

    /** Returns the instances that a call may reach unless its route names {@code env}. */
    public Subset defaultInstances() {
        return required.and(unrouted);
    }

    private static boolean namesEnv(Subset subset) {
        return InternalRouting.hasKey(subset, Metadata.ENV);
    }

    /** A route of all calls to the caller's own environment works like {@code prefer}, so its calls may fall back. */
    private static boolean prefersOwnEnv(Route route, Set<String> names) {
        return route.condition() == null
                && route.destinations().stream().allMatch(destination -> selectsOneOf(names, destination.subset()));
    }

    private static boolean selectsOneOf(Set<String> names, Subset subset) {
        return InternalRouting.requiredEntries(subset).stream()
                .filter(entry -> entry.getKey().equals(Metadata.ENV))
                .anyMatch(entry -> names.stream().anyMatch(entry.getValue()::equalsIgnoreCase));
    }
}
