package io.rollcall.internal.tcp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A table in which all data is acknowledged, except on connections to the ports that a test names. Thread-safe. */
final class FakeTable implements TcpTable {
    final AtomicInteger readings = new AtomicInteger();
    volatile Duration cost = Duration.ZERO;
    volatile boolean readable = true;
    volatile boolean empty;
    private final Map<Integer, Row> rowsByRemotePort = new ConcurrentHashMap<>();

    void set(int remotePort, long queuedBytes, int retransmissions) {
        rowsByRemotePort.put(remotePort, new Row(queuedBytes, retransmissions));
    }

    @Override
    public Reading read(Set<Endpoints> connections) throws IOException {
        readings.incrementAndGet();
        if (!readable) {
            throw new IOException("unreadable on purpose");
        }
        Map<Endpoints, Row> rows = new HashMap<>();
        for (Endpoints connection : connections) {
            if (!empty && connection.remote() instanceof InetSocketAddress remote) {
                rows.put(connection, rowsByRemotePort.getOrDefault(remote.getPort(), new Row(0, 0)));
            }
        }
        return new Reading(rows, cost);
    }
}
