package io.rollcall.loadbalancer.internal.candidate;

import io.rollcall.loadbalancer.route.Subset;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a pool, which is the group of instances behind one destination or fallback of a route. When the routing
 * plan is recompiled, this key is used to find the pool's previous state.
 *
 * @param route the position of the route, starting at 1, or 0 for requests that match no route
 * @param fallback whether the pool is one of the route's fallbacks
 * @param subset the subset that the route selects
 */
public record PoolKey(int route, boolean fallback, Subset subset) {
    /** The key of the pool for requests that match no route. */
    public static final PoolKey ANY = new PoolKey(0, false, Subset.all());

    public static PoolKey destination(int route, Subset subset) {
        return new PoolKey(route, false, subset);
    }

    public static PoolKey fallback(int route, Subset subset) {
        return new PoolKey(route, true, subset);
    }

    // Compares the keys. This method is written by hand, because the first call to a record's generated {@code equals}
    // is slow and would delay startup.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PoolKey that
                && route == that.route
                && fallback == that.fallback
                && subset.equals(that.subset);
    }

    @Override
    public int hashCode() {
        return 31 * (fallback ? -route : route) + subset.hashCode();
    }
}
