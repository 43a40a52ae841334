package io.rollcall.mock.request;

/**
 * The type of a registry request. Each constant corresponds to an endpoint of Rollcall's protocol. Requests from
 * Eureka, Consul and Nacos clients map to the equivalent operation.
 *
 * @since 0.1
 */
public enum Operation {
    /** Registers an instance with {@code POST /services/register}. */
    REGISTER,
    /** Renews a lease with {@code PUT /services/{service}/instances/{id}/heartbeat}. */
    HEARTBEAT,
    /** Removes an instance with {@code DELETE /services/{service}/instances/{id}}. */
    DEREGISTER,
    /** Lists the instances of a service with {@code GET /services/{service}/instances}. */
    INSTANCES,
    /** Lists the services with {@code GET /services}. */
    SERVICES,
    /** Lists the leases with {@code GET /services/leases}. */
    LEASES,
    /** Opens an event stream with {@code GET /services/events}. */
    EVENTS
}
