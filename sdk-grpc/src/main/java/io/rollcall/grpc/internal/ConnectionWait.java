package io.rollcall.grpc.internal;

import io.grpc.Deadline;
import io.grpc.LoadBalancer.PickResult;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The wait of one attempt whose chosen connection is not ready. These rules decide how long the attempt waits:
 *
 * <ol>
 *   <li>The attempt opens the chosen connection, and uses the first of its own connections that becomes ready.
 *   <li>While one of its connections is CONNECTING (100 ms), the attempt only waits.
 *   <li>If its connections are SLOW, the attempt uses an ESTABLISHED substitute, or else opens one more connection.
 *   <li>No attempt waits for a connection that is OVERDUE (1 s), or, outside a lane, SLOW and older than the attempt's
 *       timeout. Only then does the attempt leave its destination, its lane or the instance of its hash key.
 * </ol>
 *
 * <p>An attempt that cannot afford these waits has three shortcuts. With a timeout below 2 s, its substitute may belong
 * to another destination of a lenient split. With a timeout below 200 ms, it skips the second rule once, and also
 * accepts a NEW substitute. After failed connections, it also skips that rule, and opens one more connection for each
 * failure.
 *
 * <p><em>Concurrency:</em> thread-safe. Concurrent hedges share one wait.
 */
final class ConnectionWait {
    /** The policy that has chosen this attempt's connections. */
    final ServicePolicy policy;

    private final long timeoutNanos;
    private final Set<Connection> connections = new CopyOnWriteArraySet<>();
    private final AtomicInteger failures = new AtomicInteger();

    ConnectionWait(ServicePolicy policy, @Nullable Deadline deadline) {
        this.policy = policy;
        timeoutNanos = deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    }

    /** Returns whether {@code connection} is ready, or worth waiting for. */
    boolean canUse(Connection connection) {
        return connection.isUsableWithin(timeoutNanos);
    }

    /** Returns the first connection that the attempt is still waiting for, or null. */
    @Nullable
    Connection awaitedConnection() {
        return connections.stream().filter(this::canUse).findFirst().orElse(null);
    }

    /** Returns whether the attempt still has time for its call after it has waited until a connection is overdue. */
    boolean canWaitUntilOverdue() {
        return timeoutNanos >= 2 * ConnectionState.MAX_WAIT_NANOS;
    }

    /** Returns a ready connection of this attempt, or no result to keep waiting, or null to choose again. */
    @Nullable
    PickResult resume() {
        boolean isConnecting = false;
        for (Connection connection : connections) {
            PickResult result = connection.readyResult();
            if (result != null) {
                return result;
            }
            // Drop a failed connection, because the policy may no longer allow its instance when it recovers.
            if (connection.hasFailed() && connections.remove(connection)) {
                failures.incrementAndGet();
            }
            connection.requestConnection(); // The server may have closed the connection since the previous pick.
            ConnectionState state = connection.state();
            isConnecting |= state == ConnectionState.IDLE || state == ConnectionState.CONNECTING;
        }
        return isConnecting ? PickResult.withNoResult() : null;
    }

    /**
     * Returns the chosen connection or a substitute if it is ready, or else no result.
     *
     * @param substitutes finds a substitute that matches a filter, or returns null
     */
    PickResult pick(Connection chosenConnection, Function<Predicate<Connection>, @Nullable Connection> substitutes) {
        boolean hasShortTimeout = timeoutNanos < 2 * ConnectionState.SHORT_WAIT_NANOS;
        if (awaitedConnection() == null) {
            PickResult result = open(chosenConnection);
            boolean isUrgent = hasShortTimeout || failures.get() > 0;
            if (chosenConnection.isReady() || !(isUrgent || chosenConnection.state() == ConnectionState.SLOW)) {
                return result;
            }
        }
        Connection substitute = substitutes.apply(
                hasShortTimeout
                        ? Connection::isReady
                        : connection -> connection.state() == ConnectionState.ESTABLISHED);
        if (substitute != null) {
            return open(substitute);
        }
        for (int i = 0; i < Math.max(1, failures.get()); i++) {
            Connection spare = substitutes.apply(
                    connection -> connection.state() == ConnectionState.IDLE && !connections.contains(connection));
            if (spare == null) {
                break;
            }
            open(spare);
        }
        return PickResult.withNoResult();
    }

    private PickResult open(Connection connection) {
        connections.add(connection);
        connection.requestConnection();
        return Objects.requireNonNullElse(connection.readyResult(), PickResult.withNoResult());
    }
}
