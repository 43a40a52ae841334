package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.model.RequestContext;
import org.jspecify.annotations.Nullable;

/** Selects the group of instances (the pool) for each request that matches a route. Implementations are thread-safe. */
public interface RouteTarget {

    /**
     * Returns the pool for {@code request}, or null if the destination of a strict route has no instance.
     *
     * @param takesTurn false to peek without advancing the position of a traffic split
     */
    @Nullable
    Pool poolFor(RequestContext request, boolean takesTurn);
}
