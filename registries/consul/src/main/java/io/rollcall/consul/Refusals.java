package io.rollcall.consul;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;

/**
 * Distinguishes the refusal of one service's query from an agent that refuses all queries, because it has no servers,
 * is behind a broken proxy, or is not an agent. Such an agent refuses two services in a row. A refused token concerns
 * all services. A wrong query concerns only its own service, if the agent has answered others.
 *
 * <p>Threadsafe: guarded by this object's monitor.
 */
final class Refusals {
    private boolean onlyService = true;
    private boolean answered;
    /** The service that was refused last; empty since another one was answered. */
    private String last = "";

    /** Notes how many services are queried. Call it before the first query. */
    synchronized void among(int services) {
        onlyService = services == 1;
    }

    synchronized void answered(String service) {
        answered = true;
        if (!last.equals(service)) {
            last = "";
        }
    }

    /** The agent refused a query for {@code service}. Returns whether this only concerns this service. */
    synchronized boolean concernsOnly(String service, RegistryException refusal) {
        boolean first = !onlyService && (last.isEmpty() || last.equals(service));
        boolean wrongQuery = answered && refusal.kind() == Kind.INVALID;
        last = service;
        return refusal.kind() != Kind.UNAUTHORIZED && (first || wrongQuery);
    }
}
