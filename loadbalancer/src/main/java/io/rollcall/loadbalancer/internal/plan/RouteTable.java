package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.PoolKey;
import io.rollcall.loadbalancer.route.InternalRouting.Comparison;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The compiled routes of a plan. If {@code require} has a {@code sameAs} condition, the instances are partitioned by
 * their metadata value, and each partition gets a table of its own. No route or retry can therefore leave a partition.
 * This class is immutable.
 */
public final class RouteTable {
    private final RouteChoice[] routes;
    private final List<Pool> defaultPools;
    private final @Nullable Pool firstDefaultPool;
    private final @Nullable RequestedValue requestedValue;
    private final Map<String, RouteTable> partitions;

    private RouteTable(
            List<RouteChoice> routes,
            List<Pool> defaultPools,
            @Nullable RequestedValue requestedValue,
            Map<String, RouteTable> partitions) {
        this.routes = routes.toArray(RouteChoice[]::new);
        this.defaultPools = List.copyOf(defaultPools);
        this.firstDefaultPool = defaultPools.isEmpty() ? null : defaultPools.get(0);
        this.requestedValue = requestedValue;
        this.partitions = partitions;
    }

    /**
     * Creates a table of routes.
     *
     * @param defaultPools the pools for requests that match no route. Picks use the first pool, and retries use all
     *     pools.
     */
    static RouteTable of(List<RouteChoice> routes, List<Pool> defaultPools) {
        return new RouteTable(routes, defaultPools, null, Map.of());
    }

    /** Creates a table that has no instances itself, but leads to a table for each metadata value. */
    static RouteTable partitioned(RequestedValue requestedValue, Map<String, RouteTable> partitions) {
        return new RouteTable(List.of(), List.of(), requestedValue, partitions);
    }

    /** Returns the table for {@code request}. If no partition fits the request, the result has no instances. */
    RouteTable restrictTo(RequestContext request) {
        String value = requestedValue == null ? null : requestedValue.of(request);
        RouteTable partition = value == null ? null : partitions.get(value);
        return partition == null ? this : partition.restrictTo(request);
    }

    /** Returns the required condition that chooses among this table's partitions, or null if the table has routes. */
    public @Nullable Comparison comparison() {
        return requestedValue == null ? null : requestedValue.comparison();
    }

    /** Returns the route for {@code request}, or null if no route matches. */
    public @Nullable CompiledRoute routeFor(RequestContext request) {
        for (RouteChoice choice : routes) {
            CompiledRoute route = choice.routeFor(request);
            if (route != null) {
                return route;
            }
        }
        return null;
    }

    /**
     * Returns the pool for {@code request}, or null if no instance is eligible.
     *
     * @param takesTurn false to peek without advancing the position of a traffic split
     */
    public @Nullable Pool poolFor(RequestContext request, boolean takesTurn) {
        CompiledRoute route = routeFor(request);
        return route == null ? firstDefaultPool : route.target().poolFor(request, takesTurn);
    }

    /**
     * Returns the pools in which a retry searches for an untried instance. In each route, the pool of the latest
     * attempt in that route comes first, and the route's fallbacks follow. A pool may appear twice.
     *
     * @param triedPools the pools of the earlier attempts, starting with the latest
     */
    public List<Pool> poolsForRetry(RequestContext request, List<PoolKey> triedPools) {
        List<Pool> pools = new ArrayList<>();
        for (RouteChoice choice : routes) {
            CompiledRoute route = choice.routeFor(request);
            if (route != null) {
                route.addPoolsForRetry(triedPools, pools);
                if (!route.order().fallsThrough()) {
                    return pools;
                }
            }
        }
        pools.addAll(defaultPools);
        return pools;
    }

    /**
     * Returns the {@linkplain #poolsForRetry pools for a retry} of a request that has no record of its destination. A
     * sticky key reveals the destination. On a strict split, the first instance can reveal it too. Other requests start
     * at the heaviest destination.
     *
     * @param firstChoice the instance that was first chosen for the request, or null if it is unknown
     */
    public List<Pool> inferPoolsForRetry(RequestContext request, @Nullable ServiceInstance firstChoice) {
        CompiledRoute route = routeFor(request);
        if (route != null && route.isStickyFor(request)) {
            Pool pool = route.target().poolFor(request, false);
            return pool == null ? List.of() : poolsForRetry(request, List.of(pool.key()));
        }
        PoolKey destination = firstChoice == null ? null : findStrictDestination(request, firstChoice);
        return poolsForRetry(request, destination == null ? List.of() : List.of(destination));
    }

    /** Returns the destination to which {@code firstChoice} confines a request without a sticky key, or null. */
    public @Nullable PoolKey findStrictDestination(RequestContext request, ServiceInstance firstChoice) {
        CompiledRoute route = routeFor(request);
        return route == null || route.isStickyFor(request)
                ? null
                : route.order().findStrictDestination(firstChoice);
    }
}
