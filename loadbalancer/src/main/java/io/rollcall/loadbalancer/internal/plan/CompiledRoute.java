package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.PoolKey;
import io.rollcall.loadbalancer.internal.candidate.PoolTag;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.model.RequestContext;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A route with a pool of candidates for each destination. This record is immutable.
 *
 * @param target selects the pool for each request
 * @param pools the pools of each destination and fallback that has a usable instance. The preferred pool comes first.
 */
public record CompiledRoute(FailoverOrder order, RouteTarget target, Map<PoolKey, List<Pool>> pools)
        implements RouteChoice {
    public CompiledRoute {
        pools = Map.copyOf(pools);
    }

    /** Returns the position of the route in {@link PlanInputs#routes}, starting at 1. */
    public int number() {
        return order.number();
    }

    public Route route() {
        return order.route();
    }

    @Override
    public @Nullable CompiledRoute routeFor(RequestContext request) {
        RequestMatch condition = route().condition();
        return condition == null || condition.matches(request) ? this : null;
    }

    /** Returns whether a sticky key determines the destination of {@code request}. */
    boolean isStickyFor(RequestContext request) {
        String attribute = route().stickyBy();
        return attribute != null && PoolTag.keyOf(attribute, request) != null;
    }

    /** Adds the pools of this route that a retry may use after the latest attempt that went to this route. */
    void addPoolsForRetry(List<PoolKey> triedPools, List<Pool> retryPools) {
        PoolKey origin = triedPools.stream()
                .filter(key -> key.route() == number())
                .findFirst()
                .orElse(PoolKey.ANY);
        for (PoolKey key : order.poolsFor(origin)) {
            retryPools.addAll(pools.getOrDefault(key, List.of()));
        }
    }
}
