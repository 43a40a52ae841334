package io.rollcall.mock.request;

import java.util.List;
import java.util.Objects;

/**
 * The request attributes that a {@link RequestPattern} can match. This record is immutable.
 *
 * @param operation the operation
 * @param services the services named in the request. Most operations name one service. {@link Operation#EVENTS} and
 *     {@link Operation#LEASES} can name several. The list is empty for {@link Operation#SERVICES} and for malformed
 *     requests.
 * @param instanceIds the instance IDs named in the request. A batched {@link Operation#HEARTBEAT} names several IDs.
 *     The list is empty if the request names no instance or the registry chooses the ID.
 * @param client the client's IP address
 * @since 0.1
 */
public record RegistryRequest(Operation operation, List<String> services, List<String> instanceIds, String client) {
    /** Creates a request with immutable copies of the lists. */
    public RegistryRequest {
        Objects.requireNonNull(operation);
        services = List.copyOf(services);
        instanceIds = List.copyOf(instanceIds);
        Objects.requireNonNull(client);
    }
}
