package io.rollcall.mock.request;

import io.rollcall.mock.internal.check.Require;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A filter that matches requests by operation, service, instance and client. Use patterns to inject faults and to
 * verify requests.
 *
 * <pre>{@code
 * registry.requests(RequestPattern.heartbeat("order-service"));
 * registry.requests(RequestPattern.of(Operation.INSTANCES, Operation.EVENTS).client("127.0.0.1"));
 * }</pre>
 *
 * <p>Patterns are immutable, so each method returns a new pattern.
 *
 * @param operations the operations to match, which must not be empty
 * @param service the service name, or null to match any service
 * @param instanceId the instance ID, or null to match any instance
 * @param client the client's IP address, or null to match any client
 * @since 0.1
 */
public record RequestPattern(
        Set<Operation> operations,
        @Nullable String service,
        @Nullable String instanceId,
        @Nullable String client) implements Predicate<RegistryRequest> {

    /** Creates a pattern with an immutable copy of the operations. */
    public RequestPattern {
        Require.that(!operations.isEmpty(), "operations", "none", "at least one");
        operations = Collections.unmodifiableSet(EnumSet.copyOf(operations));
    }

    /** Matches every registry API request. */
    public static RequestPattern any() {
        return new RequestPattern(EnumSet.allOf(Operation.class), null, null, null);
    }

    /**
     * Matches requests that have any of the given operations.
     *
     * @throws IllegalArgumentException if no operation is given
     */
    public static RequestPattern of(Operation... operations) {
        Objects.requireNonNull(operations, "operations");
        return new RequestPattern(Set.copyOf(Arrays.asList(operations)), null, null, null);
    }

    /** Matches registrations of any service. */
    public static RequestPattern register() {
        return of(Operation.REGISTER);
    }

    /** Matches registrations of the given service. */
    public static RequestPattern register(String service) {
        Objects.requireNonNull(service, "register: service");
        return register().service(service);
    }

    /** Matches heartbeats of any service. */
    public static RequestPattern heartbeat() {
        return of(Operation.HEARTBEAT);
    }

    /** Matches heartbeats of the given service. */
    public static RequestPattern heartbeat(String service) {
        Objects.requireNonNull(service, "heartbeat: service");
        return heartbeat().service(service);
    }

    /** Matches deregistrations of any service. */
    public static RequestPattern deregister() {
        return of(Operation.DEREGISTER);
    }

    /** Matches deregistrations of the given service. */
    public static RequestPattern deregister(String service) {
        Objects.requireNonNull(service, "deregister: service");
        return deregister().service(service);
    }

    /** Matches queries for the instances of any service. */
    public static RequestPattern query() {
        return of(Operation.INSTANCES);
    }

    /** Matches queries for the instances of the given service. */
    public static RequestPattern query(String service) {
        Objects.requireNonNull(service, "query: service");
        return query().service(service);
    }

    /** Matches requests that open an event stream. */
    public static RequestPattern watch() {
        return of(Operation.EVENTS);
    }

    /** Matches requests that open an event stream for the given service. */
    public static RequestPattern watch(String service) {
        Objects.requireNonNull(service, "watch: service");
        return watch().service(service);
    }

    /** Returns a copy of this pattern that matches only requests for the given service. */
    public RequestPattern service(String name) {
        Objects.requireNonNull(name, "service: name");
        return new RequestPattern(operations, name, instanceId, client);
    }

    /** Returns a copy of this pattern that matches only requests for the given instance. */
    public RequestPattern instance(String id) {
        Objects.requireNonNull(id, "instance: id");
        return new RequestPattern(operations, service, id, client);
    }

    /** Returns a copy of this pattern that matches only requests from the given IP address. */
    public RequestPattern client(String address) {
        Objects.requireNonNull(address, "client: address");
        return new RequestPattern(operations, service, instanceId, address);
    }

    @Override
    public boolean test(RegistryRequest request) {
        return operations.contains(request.operation())
                && (service == null || request.services().contains(service))
                && (instanceId == null || request.instanceIds().contains(instanceId))
                && (client == null || client.equals(request.client()));
    }

    /** Returns a description such as {@code heartbeat of order-service}. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        text.append(
                operations.size() == Operation.values().length
                        ? "any request"
                        : operations.stream()
                                .map(operation -> operation.name().toLowerCase(Locale.ROOT))
                                .collect(Collectors.joining(" or ")));
        append(text, " of ", service);
        append(text, ", instance ", instanceId);
        append(text, ", from ", client);
        return text.toString();
    }

    private static void append(StringBuilder text, String prefix, @Nullable String value) {
        if (value != null) {
            text.append(prefix).append(value);
        }
    }
}
