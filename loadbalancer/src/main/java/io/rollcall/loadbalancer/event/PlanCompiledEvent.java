package io.rollcall.loadbalancer.event;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.Nullable;

/**
 * Signals that the load balancer has compiled a new plan for subsequent calls.
 *
 * @param service the name of the service
 * @param strategy the name of the strategy
 * @param revision the revision of the snapshot
 * @param instances the number of instances in the snapshot
 * @param callerZone the caller's zone, or null if {@linkplain io.rollcall.loadbalancer.policy.Locality zone-aware
 *     routing} is disabled
 * @since 0.1
 */
@Experimental
public record PlanCompiledEvent(
        String service,
        String strategy,
        long revision,
        int instances,
        @Nullable String callerZone) {}
