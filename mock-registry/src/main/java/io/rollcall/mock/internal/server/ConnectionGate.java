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
    private static final int MIN_SHARE = 64;
    /**
     * A size threshold in bytes. When incomplete requests use too much memory, the gate closes only connections that
     * have buffered more than this size. Closing other connections would free too little memory.
     */
    private static final int SMALL = 4 * 1024;

    private static final int LARGE_HEAD = 8 * 1024;
    /**
     * The size above which the headers of a request with a body count as large. The value allows for the start of the
     * body, which is read into the same buffer as the headers.
     */
    private static final int LARGE_HEAD_AND_BODY = 24 * 1024;

    /** The estimated memory of an idle connection, including its buffers, parser and last exchange. */
    private static final long WAITING_BYTES = 64 * 1024;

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
    private final long unfinishedTicks;
    /** The number of connections per client. */
    private final Map<Object, Integer> clients = new HashMap<>();

    private final Set<AdmittedConnection> waiting = new LinkedHashSet<>();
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
        this.maxPerClient =
                maxPerClient > 0 ? maxPerClient : Math.min(maxConnections, Math.max(MIN_SHARE, maxConnections / 2));
        long heapShare = Runtime.getRuntime().maxMemory() / WAITING_BYTES;
        this.maxWaiting = (int) Math.max(Math.min(MIN_SHARE, maxConnections), Math.min(maxConnections / 2, heapShare));
        this.maxUnfinishedBytes = maxUnfinishedBytes;
        this.unfinishedTicks = (2 * requestTimeout.toMillis() + TICK_MILLIS - 1) / TICK_MILLIS + SLACK_TICKS;
    }

    /** Passes a new connection to {@code open}, or closes the connection if a limit is reached. */
    void admit(StreamConnection connection, org.xnio.ChannelListener<StreamConnection> open) {
        InetSocketAddress peer = connection.getPeerAddress(InetSocketAddress.class);
        if (peer == null) {
            IoUtils.safeClose(connection);
            return;
        }
        AdmittedConnection admitted = new AdmittedConnection(connection, peer, clientOf(peer.getAddress()));
        if (!add(admitted)) {
            IoUtils.safeClose(connection);
            return;
        }
        admitted.open(bytes -> onBytesReceived(admitted, bytes));
        open.handleEvent(connection);
        org.xnio.ChannelListener<? super StreamConnection> closed = connection.getCloseListener();
        connection.setCloseListener(channel -> {
            remove(admitted);
            if (closed != null) {
                closed.handleEvent(channel);
            }
        });
        if (!connection.isOpen()) {
            remove(admitted);
        }
    }

    /**
     * Marks the connection as serving a complete request. A serving connection is never closed to make room for a new
     * connection.
     */
    public void markServing(HttpServerExchange exchange) {
        AdmittedConnection admitted = of(exchange);
        if (admitted != null) {
            synchronized (this) {
                admitted.request = admitted.unfinished;
                finish(admitted);
                waiting.remove(admitted);
            }
        }
    }

    /** Marks the connection as waiting, after its response has been sent. */
    public void markWaiting(HttpServerExchange exchange) {
        AdmittedConnection admitted = of(exchange);
        if (admitted != null) {
            synchronized (this) {
                finish(admitted);
                admitted.request = 0;
                if (!admitted.removed) {
                    waiting.add(admitted);
                }
            }
            onBytesReceived(admitted, pipelinedBytes(exchange.getConnection()));
        }
    }

    /**
     * Prepares to close the connection after the next response. Further input is read and discarded for a short time.
     * Closing a socket with unread data would reset the connection, and the client could lose the response.
     */
    public void dropRest(HttpServerExchange exchange) {
        AdmittedConnection admitted = of(exchange);
        if (admitted != null) {
            admitted.dropRest();
            synchronized (this) {
                admitted.ending = true;
                admitted.closeAt = tick + LINGER_TICKS;
            }
        }
    }

    /** Returns the approximate number of bytes received for the current request. */
    public long requestBytes(HttpServerExchange exchange) {
        AdmittedConnection admitted = of(exchange);
        synchronized (this) {
            return admitted == null ? 0 : Math.max(admitted.request, admitted.unfinished);
        }
    }

    /**
     * Returns whether the request headers are so large that the connection should not be reused. Undertow's parser
     * never shrinks its buffers, so a reused connection would keep the memory.
     */
    public boolean hasLargeHead(HttpServerExchange exchange) {
        return requestBytes(exchange) > (exchange.isRequestComplete() ? LARGE_HEAD : LARGE_HEAD_AND_BODY);
    }

    public int connections() {
        return byPeer.size();
    }

    private static Object clientOf(InetAddress address) {
        return address instanceof Inet6Address ? ByteBuffer.wrap(Arrays.copyOf(address.getAddress(), 8)) : address;
    }

    private @Nullable AdmittedConnection of(HttpServerExchange exchange) {
        ServerConnection connection = exchange.getConnection();
        AdmittedConnection known = connection.getAttachment(ADMITTED);
        if (known == null && connection.getPeerAddress() instanceof InetSocketAddress peer) {
            known = byPeer.get(peer);
            if (known != null) {
                connection.putAttachment(ADMITTED, known);
            }
        }
        return known;
    }

    private boolean add(AdmittedConnection admitted) {
        AdmittedConnection victim = null;
        AdmittedConnection other = null;
        synchronized (this) {
            if (clients.getOrDefault(admitted.key, 0) >= maxPerClient) {
                victim = longestWaiting(each -> each.key.equals(admitted.key));
                if (victim == null) {
                    return false;
                }
                forget(victim);
            }
            if (waiting.size() >= maxWaiting) {
                other = longestWaiting(any -> true);
                forget(other);
            }
            clients.merge(admitted.key, 1, Integer::sum);
            waiting.add(admitted);
            byPeer.put(admitted.peer, admitted);
        }
        close(victim);
        close(other);
        return true;
    }

    private @Nullable AdmittedConnection longestWaiting(Predicate<AdmittedConnection> which) {
        return waiting.stream().filter(which).findFirst().orElse(null);
    }

    /** Returns the number of buffered bytes that belong to pipelined requests. */
    private static int pipelinedBytes(ServerConnection connection) {
        PooledByteBuffer next = connection instanceof AbstractServerConnection http ? http.getExtraBytes() : null;
        return next == null ? 0 : next.getBuffer().remaining();
    }

    private void onBytesReceived(AdmittedConnection admitted, long bytes) {
        AdmittedConnection victim = null;
        synchronized (this) {
            if (admitted.removed || bytes == 0) {
                return;
            }
            if (admitted.unfinished == 0 && !admitted.ending) {
                admitted.closeAt = tick + unfinishedTicks;
            }
            admitted.unfinished += bytes;
            unfinishedBytes += bytes;
            if (admitted.unfinished > RequestLimits.MAX_REQUEST) {
                victim = admitted;
                forget(victim);
            } else if (unfinishedBytes > maxUnfinishedBytes) {
                victim = longestWaiting(each -> each.unfinished > SMALL && each.isOfThisThread());
                forget(victim);
            }
        }
        close(victim);
    }

    /** Closes the connections whose deadline has passed. Call this method every {@value #TICK_MILLIS} ms. */
    void closeLate() {
        List<AdmittedConnection> late;
        synchronized (this) {
            tick++;
            late = byPeer.values().stream()
                    .filter(admitted -> admitted.closeAt < tick)
                    .toList();
        }
        late.forEach(AdmittedConnection::close);
    }

    private synchronized void remove(AdmittedConnection admitted) {
        forget(admitted);
    }

    private void forget(@Nullable AdmittedConnection admitted) {
        if (admitted == null || admitted.removed) {
            return;
        }
        admitted.removed = true;
        finish(admitted);
        waiting.remove(admitted);
        byPeer.remove(admitted.peer, admitted);
        clients.computeIfPresent(admitted.key, (client, count) -> count == 1 ? null : count - 1);
    }

    private void finish(AdmittedConnection admitted) {
        unfinishedBytes -= admitted.unfinished;
        admitted.unfinished = 0;
        if (!admitted.ending) {
            admitted.closeAt = AdmittedConnection.NEVER;
        }
    }

    private static void close(@Nullable AdmittedConnection victim) {
        if (victim != null) {
            victim.close();
        }
    }
}
