package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.route.Destination;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes which instances the requests for each destination of one route may reach. Both plan compilation and
 * {@code explain()} use this record.
 */
public record RouteScopes(int number, Route route, Pipeline pipeline) {

    /** Returns the destinations that have a positive weight. */
    public List<Destination> destinations() {
        return route.destinations().stream()
                .filter(destination -> destination.weight() > 0)
                .toList();
    }

    public Scope of(Destination destination) {
        return confineScope(List.of(destination.subset()));
    }

    Scope ofFallbacks() {
        return confineScope(destinations().stream().map(Destination::subset).toList());
    }

    private Scope confineScope(List<Subset> destinations) {
        if (!route.isStrict()) {
            return pipeline.lenientScope(number);
        }
        List<Subset> allowedSubsets = new ArrayList<>(destinations);
        allowedSubsets.addAll(route.fallbacks());
        return pipeline.scope(allowedSubsets);
    }
}
