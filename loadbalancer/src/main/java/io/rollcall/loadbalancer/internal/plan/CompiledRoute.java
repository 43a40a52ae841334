package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.PoolKey;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.model.RequestContext;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A route with a pool of candidates for each destination. This record is immutable.
 *
 * @param number the position of the route in {@link PlanInputs#routes}, starting at 1
 * @param target selects the pool for each request
 * @param destinations the pools of the destinations that have a usable instance. The heaviest destination comes first,
 *     so that retries do not flood a small canary.
 * @param fallbacks the pools of the fallbacks that have a usable instance, in order
 */
public record CompiledRoute(int number, Route route, RouteTarget target, List<Pool> destinations, List<Pool> fallbacks)
        implements RouteChoice {
    public CompiledRoute {
        destinations = List.copyOf(destinations);
        fallbacks = List.copyOf(fallbacks);
    }

    @Override
    public @Nullable CompiledRoute routeFor(RequestContext request) {
        RequestMatch condition = route.condition();
        return condition == null || condition.matches(request) ? this : null;
    }

    /**
     * Adds the pools that a retry may use. On a strict route, a retry may use only its original destination and the
     * route's fallbacks. This restriction applies even if the original destination has no instances left.
     */
    void addPoolsForRetry(PoolKey destination, List<Pool> pools) {
        Stream.concat(destinations.stream(), fallbacks.stream())
                .filter(pool -> pool.key().equals(destination))
                .forEach(pools::add);
        if (!route.isStrict() || !ownsPool(destination)) {
            pools.addAll(destinations);
        }
        pools.addAll(fallbacks);
    }

    private boolean ownsPool(PoolKey key) {
        return route.destinations().stream()
                        .anyMatch(destination -> key.equals(PoolKey.destination(number, destination.subset())))
                || route.fallbacks().stream().anyMatch(subset -> key.equals(PoolKey.fallback(number, subset)));
    }
}
