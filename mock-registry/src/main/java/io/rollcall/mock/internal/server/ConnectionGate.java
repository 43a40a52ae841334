package io.rollcall.mock.internal.server;

import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.AbstractServerConnection;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.util.AttachmentKey;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;

/**
 * Limits connections so that misbehaving clients cannot lock out other clients.
 *
 * <p>A connection is <em>serving</em> from the arrival of a complete request until the response is sent. At all other
 * times, the connection is <em>waiting</em>. The number of waiting connections is limited to 50% of the maximum number
 * of connections. To make room for a new connection, the gate closes the connection that has waited longest. Clients
 * that send their requests promptly are therefore always served.
 *
 * <p>The gate identifies a client by its IPv4 address or IPv6 /64 network. The gate also limits the size and duration
 * of incomplete requests. The time limit applies even to requests that Undertow rejects before they reach the
 * registry's handlers.
 *
 * <p><b>Concurrency.</b> This object's monitor guards all collections, except that {@code byPeer} is read without
 * locking. The monitor is never held while a connection is closed.
 */
public final class ConnectionGate {
    /**
     * The smallest value for the per-client and idle connection limits when those limits are derived from the total
     * connection limit.
     */
    private static final int MIN_DERIVED_LIMIT = 64;
    /**
     * A size threshold in bytes. When incomplete requests use too much memory, the gate closes only connections that
     * have buffered more than this size. Closing other connections would free too little memory.
     */
    private static final int SMALL_REQUEST_BYTES = 4 * 1024;

    private static final int LARGE_HEAD_BYTES = 8 * 1024;
    /**
     * The size above which the headers of a request with a body count as large. The value allows for the start of the
     * body, which is read into the same buffer as the headers.
     */
    private static final int LARGE_HEAD_AND_BODY_BYTES = 24 * 1024;

    /** The estimated memory of an idle connection, including its buffers, parser and last exchange. */
    private static final long IDLE_CONNECTION_BYTES = 64 * 1024;

    static final int TICK_MILLIS = 500;
    private static final int LINGER_TICKS = 2;
    /**
     * Extra timer ticks before a slow request's connection is closed, so that there is time to send an error response.
     */
    private static final int SLACK_TICKS = 2;

    private static final AttachmentKey<AdmittedConnection> ADMITTED = AttachmentKey.create(AdmittedConnection.class);

    private final int maxPerClient;
    private final int maxWaiting;
    private final long maxUnfinishedBytes;
    private final long requestTimeoutTicks;
    /** The number of connections per client. */
    private final Map<Object, Integer> connectionCounts = new HashMap<>();

    private final Set<AdmittedConnection> waitingConnections = new LinkedHashSet<>();
    private final Map<InetSocketAddress, AdmittedConnection> byPeer = new ConcurrentHashMap<>();
    private long unfinishedBytes;
    private long tick;

    /**
     * Creates a gate.
     *
     * @param maxConnections the maximum total number of connections
     * @param maxPerClient the maximum number of connections per client, or 0 for 50% of the total
     * @param maxUnfinishedBytes the maximum total size of incomplete requests
     * @param requestTimeout the timeout for receiving the headers. The same timeout applies separately to the body, so
     *     a whole request may take twice as long.
     */
    public ConnectionGate(int maxConnections, int maxPerClient, long maxUnfinishedBytes, Duration requestTimeout) {
        this.maxPerClient = maxPerClient > 0
                ? maxPerClient
                : Math.min(maxConnections, Math.max(MIN_DERIVED_LIMIT, maxConnections / 2));
        long heapShare = Runtime.getRuntime().maxMemory() / IDLE_CONNECTION_BYTES;
        this.maxWaiting =
                (int) Math.max(Math.min(MIN_DERIVED_LIMIT, maxConnections), Math.min(maxConnections / 2, heapShare));
        this.maxUnfinishedBytes = maxUnfinishedBytes;
        this.requestTimeoutTicks = (2 * requestTimeout.toMillis() + TICK_MILLIS - 1) / TICK_MILLIS + SLACK_TICKS;
    }

    /** Passes a new connection to {@code openListener}, or closes the connection if a limit is reached. */
    void admit(StreamConnection stream, org.xnio.ChannelListener<StreamConnection> openListener) {
        InetSocketAddress peer = stream.getPeerAddress(InetSocketAddress.class);
        if (peer == null) {
            IoUtils.safeClose(stream);
            return;
        }
        AdmittedConnection connection = new AdmittedConnection(stream, peer, clientOf(peer.getAddress()));
        if (!add(connection)) {
            IoUtils.safeClose(stream);
            return;
        }
        connection.install(bytes -> onBytesReceived(connection, bytes));
        openListener.handleEvent(stream);
        org.xnio.ChannelListener<? super StreamConnection> closeListener = stream.getCloseListener();
        stream.setCloseListener(channel -> {
            remove(connection);
            if (closeListener != null) {
                closeListener.handleEvent(channel);
            }
        });
        if (!stream.isOpen()) {
            remove(connection);
        }
    }

    /**
     * Marks the connection as serving a complete request. A serving connection is never closed to make room for a new
     * connection.
     */
    public void markServing(HttpServerExchange exchange) {
        AdmittedConnection connection = connectionOf(exchange);
        if (connection != null) {
            synchronized (this) {
                connection.requestBytes = connection.unfinishedBytes;
                finishRequest(connection);
                waitingConnections.remove(connection);
            }
        }
    }

    /** Marks the connection as waiting, after its response has been sent. */
    public void markWaiting(HttpServerExchange exchange) {
        AdmittedConnection connection = connectionOf(exchange);
        if (connection != null) {
            synchronized (this) {
                finishRequest(connection);
                connection.requestBytes = 0;
                if (!connection.removed) {
                    waitingConnections.add(connection);
                }
            }
            onBytesReceived(connection, pipelinedBytes(exchange.getConnection()));
        }
    }

    /**
     * Prepares to close the connection after the next response. Further input is read and discarded for a short time.
     * Closing a socket with unread data would reset the connection, and the client could lose the response.
     */
    public void dropFurtherInput(HttpServerExchange exchange) {
        AdmittedConnection connection = connectionOf(exchange);
        if (connection != null) {
            connection.dropFurtherInput();
            synchronized (this) {
                connection.closing = true;
                connection.deadlineTick = tick + LINGER_TICKS;
            }
        }
    }

    /** Returns the approximate number of bytes received for the current request. */
    public long requestBytes(HttpServerExchange exchange) {
        AdmittedConnection connection = connectionOf(exchange);
        synchronized (this) {
            return connection == null ? 0 : Math.max(connection.requestBytes, connection.unfinishedBytes);
        }
    }

    /**
     * Returns whether the request headers are so large that the connection should not be reused. Undertow's parser
     * never shrinks its buffers, so a reused connection would keep the memory.
     */
    public boolean hasLargeHead(HttpServerExchange exchange) {
        return requestBytes(exchange) > (exchange.isRequestComplete() ? LARGE_HEAD_BYTES : LARGE_HEAD_AND_BODY_BYTES);
    }

    public int connections() {
        return byPeer.size();
    }

    private static Object clientOf(InetAddress address) {
        return address instanceof Inet6Address ? ByteBuffer.wrap(Arrays.copyOf(address.getAddress(), 8)) : address;
    }

    private @Nullable AdmittedConnection connectionOf(HttpServerExchange exchange) {
        ServerConnection serverConnection = exchange.getConnection();
        AdmittedConnection connection = serverConnection.getAttachment(ADMITTED);
        if (connection == null && serverConnection.getPeerAddress() instanceof InetSocketAddress peer) {
            connection = byPeer.get(peer);
            if (connection != null) {
                serverConnection.putAttachment(ADMITTED, connection);
            }
        }
        return connection;
    }

    private boolean add(AdmittedConnection connection) {
        AdmittedConnection clientVictim = null;
        AdmittedConnection globalVictim = null;
        synchronized (this) {
            if (connectionCounts.getOrDefault(connection.clientKey, 0) >= maxPerClient) {
                clientVictim = longestWaiting(candidate -> candidate.clientKey.equals(connection.clientKey));
                if (clientVictim == null) {
                    return false;
                }
                untrack(clientVictim);
            }
            if (waitingConnections.size() >= maxWaiting) {
                globalVictim = longestWaiting(candidate -> true);
                untrack(globalVictim);
            }
            connectionCounts.merge(connection.clientKey, 1, Integer::sum);
            waitingConnections.add(connection);
            byPeer.put(connection.peer, connection);
        }
        close(clientVictim);
        close(globalVictim);
        return true;
    }

    private @Nullable AdmittedConnection longestWaiting(Predicate<AdmittedConnection> filter) {
        return waitingConnections.stream().filter(filter).findFirst().orElse(null);
    }

    /** Returns the number of buffered bytes that belong to pipelined requests. */
    private static int pipelinedBytes(ServerConnection connection) {
        PooledByteBuffer extraBytes = connection instanceof AbstractServerConnection http ? http.getExtraBytes() : null;
        return extraBytes == null ? 0 : extraBytes.getBuffer().remaining();
    }

    private void onBytesReceived(AdmittedConnection connection, long bytes) {
        AdmittedConnection victim = null;
        synchronized (this) {
            if (connection.removed || bytes == 0) {
                return;
            }
            if (connection.unfinishedBytes == 0 && !connection.closing) {
                connection.deadlineTick = tick + requestTimeoutTicks;
            }
            connection.unfinishedBytes += bytes;
            unfinishedBytes += bytes;
            if (connection.unfinishedBytes > RequestLimits.MAX_REQUEST_BYTES) {
                victim = connection;
                untrack(victim);
            } else if (unfinishedBytes > maxUnfinishedBytes) {
                victim = longestWaiting(
                        candidate -> candidate.unfinishedBytes > SMALL_REQUEST_BYTES && candidate.isOnIoThread());
                untrack(victim);
            }
        }
        close(victim);
    }

    /** Closes the connections whose deadline has passed. Call this method every {@value #TICK_MILLIS} ms. */
    void closeOverdue() {
        List<AdmittedConnection> overdueConnections;
        synchronized (this) {
            tick++;
            overdueConnections = byPeer.values().stream()
                    .filter(connection -> connection.deadlineTick < tick)
                    .toList();
        }
        overdueConnections.forEach(AdmittedConnection::close);
    }

    private synchronized void remove(AdmittedConnection connection) {
        untrack(connection);
    }

    private void untrack(@Nullable AdmittedConnection connection) {
        if (connection == null || connection.removed) {
            return;
        }
        connection.removed = true;
        finishRequest(connection);
        waitingConnections.remove(connection);
        byPeer.remove(connection.peer, connection);
        connectionCounts.computeIfPresent(connection.clientKey, (client, count) -> count == 1 ? null : count - 1);
    }

    private void finishRequest(AdmittedConnection connection) {
        unfinishedBytes -= connection.unfinishedBytes;
        connection.unfinishedBytes = 0;
        if (!connection.closing) {
            connection.deadlineTick = AdmittedConnection.NO_DEADLINE;
        }
    }

    private static void close(@Nullable AdmittedConnection victim) {
        if (victim != null) {
            victim.close();
        }
    }
}
