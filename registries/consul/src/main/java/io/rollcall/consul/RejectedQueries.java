package io.rollcall.consul;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;

/**
 * Decides whether a query that failed with a permanent status affects one service or the whole agent. An agent rejects
 * all queries if it is behind a broken proxy, or is not a Consul agent at all. If the agent rejects queries for two
 * different services consecutively, this class assumes that the whole agent has failed. A rejected token always affects
 * all services. A query that is rejected as invalid affects only its own service, provided that an earlier query has
 * succeeded.
 *
 * <p>This class is thread-safe. All state is guarded by this object's monitor.
 */
final class RejectedQueries {
    private boolean hasSingleService = true;
    private boolean hasResponded;
    /**
     * The name of the service whose query was rejected last. This field is reset to an empty string when a query for
     * another service succeeds.
     */
    private String lastRejectedService = "";

    /** Records the number of queried services. Call this method before the first query. */
    synchronized void setServiceCount(int count) {
        hasSingleService = count == 1;
    }

    synchronized void recordResponse(String service) {
        hasResponded = true;
        if (!lastRejectedService.equals(service)) {
            lastRejectedService = "";
        }
    }

    /** Records a rejected query, and returns whether the rejection affects only {@code service}. */
    synchronized boolean affectsOnly(String service, RegistryException rejection) {
        boolean isFirstRejection =
                !hasSingleService && (lastRejectedService.isEmpty() || lastRejectedService.equals(service));
        boolean isInvalidQuery = hasResponded && rejection.kind() == Kind.INVALID;
        lastRejectedService = service;
        return rejection.kind() != Kind.UNAUTHORIZED && (isFirstRejection || isInvalidQuery);
    }
}
