package io.rollcall.internal.registry.http;

import io.rollcall.internal.address.IpLiteral;
import io.rollcall.time.TimeSource;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.Dns;
import okhttp3.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects when the registry has moved, which means that its host name no longer resolves to the address that a watch is
 * connected to. Without this check, the watch would stay connected to the old address for as long as a server responds
 * there.
 *
 * <p>The name is resolved every 30 s while the registry responds. If a connected address is missing from two
 * consecutive DNS results, the registry counts as moved. A single DNS result is not enough, because a DNS server may
 * return only a subset of the addresses. Failed lookups are ignored.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. Lookups may block, so they run on the executor, one at a time. Only
 * the running lookup accesses {@code mismatches}.
 */
final class DnsWatch {
    static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(30);
    private static final int MISMATCHES_TO_MOVE = 2;
    private static final Logger LOG = LoggerFactory.getLogger(DnsWatch.class);

    private final String host;
    private final Dns dns;
    private final TimeSource time;
    private final Executor executor;
    private final Runnable onMoved;
    private final Set<InetAddress> connectedAddresses = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile long lastLookupNanos;
    private volatile int mismatches;

    /** Creates a watch that runs {@code onMoved} whenever {@code host} has moved to another address. */
    DnsWatch(String host, Dns dns, TimeSource time, Executor executor, Runnable onMoved) {
        this.host = host;
        this.dns = dns;
        this.time = time;
        this.executor = executor;
        this.onMoved = onMoved;
        this.lastLookupNanos = time.nanoTime();
    }

    /**
     * Records the address of a connected stream. Proxied connections and IP literals are ignored, because they involve
     * no DNS lookup.
     */
    void recordAddress(Route route) {
        InetAddress address = route.socketAddress().getAddress();
        if (route.proxy().type() == Proxy.Type.DIRECT && address != null && !IpLiteral.looksLikeAddress(host)) {
            connectedAddresses.add(address);
        }
    }

    /** Starts a lookup if it is due, without blocking. Call this method whenever data arrives from the registry. */
    void checkIfDue() {
        long now = time.nanoTime();
        boolean due = !connectedAddresses.isEmpty() && now - lastLookupNanos >= LOOKUP_INTERVAL.toNanos();
        if (due && running.compareAndSet(false, true)) {
            lastLookupNanos = now;
            try {
                executor.execute(this::runLookup);
            } catch (RejectedExecutionException | OutOfMemoryError e) {
                running.set(false);
                LOG.debug(
                        "Skipping the DNS lookup of {}: the registry client is closed, or no thread is available.",
                        host,
                        e);
            }
        }
    }

    private void runLookup() {
        try {
            if (hasMoved()) {
                LOG.info("The registry host {} now resolves to another address; reconnecting.", host);
                onMoved.run();
            }
        } finally {
            running.set(false);
        }
    }

    private boolean hasMoved() {
        try {
            List<InetAddress> addresses = dns.lookup(host);
            mismatches = addresses.containsAll(connectedAddresses) ? 0 : mismatches + 1;
        } catch (UnknownHostException e) {
            LOG.debug("Failed to resolve the registry host {}; keeping the existing connections.", host, e);
        }
        boolean moved = mismatches >= MISMATCHES_TO_MOVE;
        mismatches = moved ? 0 : mismatches;
        return moved;
    }
}
