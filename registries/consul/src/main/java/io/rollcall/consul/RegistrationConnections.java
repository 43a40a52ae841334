package io.rollcall.consul;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.internal.http.RenewablePool;
import io.rollcall.registry.internal.lease.RegistrationKey;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import okhttp3.ConnectionPool;
import okhttp3.Request;

/**
 * Sends the requests of each registration over one connection, which discovery does not use. An entry belongs to one
 * agent, and behind a TCP load balancer, only the same connection reaches that agent again. A connection is replaced
 * after a timeout or a server error, so that the registration can leave a broken agent. The status alone does not show
 * such an error, because the agent also responds with 503 for an entry that has a critical check.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. Registrations that share a connection take turns, because OkHttp
 * would open another connection for a concurrent request.
 */
final class RegistrationConnections {
    /** Further registrations share these connections, because an agent allows only 200 connections per host. */
    private static final int MAX_CONNECTIONS = 4;

    private final Agent agent;
    private final List<Connection> connections;
    private final Map<RegistrationKey, Connection> assignments = new ConcurrentHashMap<>();
    private final AtomicInteger assignmentCount = new AtomicInteger();

    /** A connection that opens on first use. Its monitor is held during a request. */
    private static final class Connection {
        final RenewablePool pool;

        Connection(Duration keepAlive) {
            pool = RenewablePool.ignoringStatus(() -> new ConnectionPool(1, keepAlive.toSeconds(), TimeUnit.SECONDS));
        }
    }

    /** @param ttl the duration of a lease, which limits the time between two heartbeats */
    RegistrationConnections(Agent agent, Duration ttl) {
        this.agent = agent;
        this.connections = Stream.generate(() -> new Connection(ttl.plusMinutes(1)))
                .limit(MAX_CONNECTIONS)
                .toList();
    }

    private Connection connectionOf(ServiceInstance instance) {
        return assignments.computeIfAbsent(
                RegistrationKey.of(instance),
                key -> connections.get(Math.floorMod(assignmentCount.getAndIncrement(), MAX_CONNECTIONS)));
    }

    /**
     * Executes {@code request} and returns the response, or throws if the response is an error.
     *
     * @param notFoundKind the failure kind for a 404 response
     */
    AgentResponse call(String operation, ServiceInstance instance, Request request, Kind notFoundKind) {
        AgentResponse response = execute(operation, instance, request);
        if (!response.isSuccess()) {
            throw handleError(operation, instance, response, notFoundKind);
        }
        return response;
    }

    /** Executes {@code request} and returns the response, regardless of its status. */
    AgentResponse execute(String operation, ServiceInstance instance, Request request) {
        Connection connection = connectionOf(instance);
        synchronized (connection) {
            return agent.execute(operation, request, connection.pool);
        }
    }

    /** Returns the exception for an error response, and replaces the connection if the agent may be broken. */
    RegistryException handleError(
            String operation, ServiceInstance instance, AgentResponse response, Kind notFoundKind) {
        RegistryException failure = agent.responseFailure(operation, response, notFoundKind);
        if (response.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR
                && failure.kind().isTransient()) {
            connectionOf(instance).pool.retireConnections();
        }
        return failure;
    }

    void release(ServiceInstance instance) {
        assignments.remove(RegistrationKey.of(instance));
    }

    void closeAll() {
        connections.forEach(connection -> connection.pool.retireConnections());
    }
}
