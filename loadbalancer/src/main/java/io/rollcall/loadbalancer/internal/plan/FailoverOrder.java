package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.PoolKey;
import io.rollcall.loadbalancer.route.Destination;
import io.rollcall.loadbalancer.route.InternalRouting;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * States where the calls of one route may go, and in which order. The order depends only on the policy. As with Envoy's
 * priority levels, calls go to the first level that has a usable instance:
 *
 * <ol>
 *   <li>The destinations with a positive weight. On a strict route, only the destination that the call was assigned to.
 *   <li>Each fallback, as a level of its own.
 *   <li>Unless the route is strict, the levels of each later route that matches the request, and finally any instance
 *       except for the {@link ReservedInstances}.
 * </ol>
 *
 * <p>This class is immutable.
 */
public final class FailoverOrder {
    private final int number;
    private final Route route;
    private final List<Destination> destinations;
    /** The heaviest destination comes first, so that retries do not flood a small canary. */
    private final List<PoolKey> destinationKeys;

    private final List<PoolKey> fallbackKeys;

    /**
     * Creates the order of a route.
     *
     * @param number the position of the route, starting at 1
     */
    public FailoverOrder(int number, Route route) {
        this.number = number;
        this.route = route;
        this.destinations = route.destinations().stream()
                .filter(destination -> destination.weight() > 0)
                .toList();
        this.destinationKeys = destinations.stream()
                .sorted(Comparator.comparingInt(Destination::weight).reversed())
                .map(destination -> PoolKey.destination(number, destination.subset()))
                .toList();
        this.fallbackKeys = route.fallbacks().stream()
                .map(subset -> PoolKey.fallback(number, subset))
                .toList();
    }

    /** Returns the order of each route. */
    static List<FailoverOrder> ofRoutes(List<Route> routes) {
        List<FailoverOrder> orders = new ArrayList<>();
        for (Route route : routes) {
            orders.add(new FailoverOrder(orders.size() + 1, route));
        }
        return orders;
    }

    int number() {
        return number;
    }

    Route route() {
        return route;
    }

    /** Returns the destinations that have a positive weight, in the order of their declaration. */
    public List<Destination> destinations() {
        return destinations;
    }

    public PoolKey keyOf(Destination destination) {
        return PoolKey.destination(number, destination.subset());
    }

    /**
     * Returns the destination to which a strict split confines a call that has started at {@code instance}. Returns
     * null unless this route is a strict split, and exactly one of its destinations contains the instance.
     */
    @Nullable
    PoolKey findStrictDestination(ServiceInstance instance) {
        if (!route.isStrict() || destinationKeys.size() < 2) {
            return null;
        }
        List<PoolKey> keys = destinationKeys.stream()
                .filter(key -> key.subset().contains(instance))
                .toList();
        return keys.size() == 1 ? keys.get(0) : null;
    }

    /** Returns whether calls continue with the later routes after the last level of this route. */
    boolean fallsThrough() {
        return !route.isStrict();
    }

    /** Returns whether no request gets past this route. */
    boolean isFinal() {
        return !fallsThrough() && route.condition() == null;
    }

    /** Returns the levels of this route for a call that has not been assigned to a pool yet. */
    List<List<PoolKey>> levels() {
        return appendFallbacks(destinationKeys);
    }

    /** Returns the levels of this route for a call that was assigned to {@code origin}, which may be any pool. */
    List<List<PoolKey>> levelsFor(PoolKey origin) {
        return route.isStrict() && ownsPool(origin) ? appendFallbacks(List.of(origin)) : levels();
    }

    /** A call stays confined if its destination has got weight 0 since the previous attempt. */
    private boolean ownsPool(PoolKey key) {
        return fallbackKeys.contains(key)
                || route.destinations().stream().map(this::keyOf).anyMatch(key::equals);
    }

    private List<List<PoolKey>> appendFallbacks(List<PoolKey> firstLevel) {
        List<List<PoolKey>> levels = new ArrayList<>();
        levels.add(firstLevel);
        fallbackKeys.forEach(fallback -> levels.add(List.of(fallback)));
        return levels;
    }

    /** Returns the pools of {@link #levelsFor} in order, starting with {@code origin}. A pool may appear twice. */
    List<PoolKey> poolsFor(PoolKey origin) {
        List<PoolKey> keys = new ArrayList<>();
        keys.add(origin);
        levelsFor(origin).forEach(keys::addAll);
        return keys;
    }

    /** Returns the first usable pool for the calls of {@code destination}, or null if this route has none. */
    @Nullable
    PoolKey findReceiver(Destination destination, Predicate<PoolKey> isUsable) {
        return poolsFor(keyOf(destination)).stream()
                .filter(isUsable)
                .findFirst()
                .orElse(null);
    }

    /** Returns the levels of those {@code routes} that match every request that meets {@code condition}. */
    static List<List<PoolKey>> levelsAcross(List<FailoverOrder> routes, @Nullable RequestMatch condition) {
        List<List<PoolKey>> levels = new ArrayList<>();
        for (FailoverOrder order : routes) {
            if (order.isImpliedBy(condition)) {
                levels.addAll(order.levels());
                if (!order.fallsThrough()) {
                    return levels;
                }
            }
        }
        levels.add(List.of(PoolKey.ANY));
        return levels;
    }

    /**
     * Returns the levels that every call of {@code origin} may reach, starting with that pool. The levels end before a
     * later route that confines only some of these calls.
     *
     * @param routes all routes of the policy
     */
    List<List<PoolKey>> standbyLevels(PoolKey origin, List<FailoverOrder> routes) {
        List<List<PoolKey>> levels = new ArrayList<>();
        levels.add(List.of(origin));
        levels.addAll(levelsFor(origin));
        if (fallsThrough()) {
            List<FailoverOrder> laterRoutes = routes.subList(number, routes.size());
            List<FailoverOrder> commonRoutes = laterRoutes.stream()
                    .takeWhile(order -> !order.confinesSome(route.condition()))
                    .toList();
            levels.addAll(levelsAcross(commonRoutes, route.condition()));
            if (commonRoutes.size() < laterRoutes.size()) {
                levels.remove(List.of(PoolKey.ANY));
            }
        }
        return levels;
    }

    private boolean confinesSome(@Nullable RequestMatch condition) {
        return InternalRouting.comparison(route) != null || (route.isStrict() && !isImpliedBy(condition));
    }

    private boolean isImpliedBy(@Nullable RequestMatch condition) {
        return route.condition() == null || route.condition().equals(condition);
    }

    static List<PoolKey> poolsOf(List<List<PoolKey>> levels) {
        return levels.stream().flatMap(List::stream).toList();
    }
}
