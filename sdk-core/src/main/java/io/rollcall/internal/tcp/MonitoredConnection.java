package io.rollcall.internal.tcp;

import io.rollcall.internal.tcp.TcpTable.Endpoints;
import io.rollcall.internal.tcp.TcpTable.Row;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the host has acknowledged what was written to one connection, and aborts the connection if the host
 * has vanished. Writes are <em>pending</em> until they are known to be acknowledged.
 *
 * <p>Received data does not prove that a write was acknowledged. An HTTP/2 frame or a TLS session ticket may have been
 * sent before the write. Only an HTTP/1.1 response or the {@link TcpTable} proves it.
 *
 * <p><em>Concurrency:</em> the public methods are thread-safe and take no lock. Only the {@link HostMonitor} calls the
 * other methods, from one thread at a time. A read and an abort both replace {@code silence} atomically, so a
 * connection is never aborted on evidence that is older than the last data it delivered.
 */
public final class MonitoredConnection {
    /** The table is read for a connection only after it has received nothing for this long. */
    private static final long QUIET_PERIOD_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long MAX_SILENCE_NANOS = Duration.ofSeconds(30).toNanos();

    /** In a local network, the third retransmission happens after about 1.6 s. */
    private static final int MIN_RETRANSMISSIONS = 3;

    /** A connection that is missing from this many consecutive readings is not in the table at all. */
    private static final int MAX_MISSES = 3;

    private static final Silence LOST = new Silence();

    private final HostMonitor monitor;
    private final Socket socket;
    private final Endpoints endpoints;
    private final AtomicBoolean queued = new AtomicBoolean();
    private final AtomicInteger writes = new AtomicInteger();
    private final AtomicInteger activeCalls = new AtomicInteger();
    private final AtomicReference<@Nullable Silence> silence = new AtomicReference<>();
    private volatile int acknowledgedWrites;
    private volatile long quietSinceNanos;
    private volatile boolean used;
    private volatile @Nullable WaitingRequest request;

    private int writesBeforeReading;
    private int misses;

    /** A request that may be able to go to another instance instead of waiting for its host. */
    public interface WaitingRequest {
        /**
         * Calls {@code abort}, possibly later, if the request can be retried on another instance. Must not block.
         *
         * @param abort aborts the connection, or returns false if the host has responded in the meantime
         */
        void moveIfPossible(BooleanSupplier abort);
    }

    /** A period in which nothing arrived from the host. */
    private static final class Silence {
        private long startNanos;
        private @Nullable Row lastRow;

        boolean endsWith(Row row) {
            return row.retransmissions() == 0
                    || (lastRow != null
                            && (row.retransmissions() < lastRow.retransmissions()
                                    || row.queuedBytes() < lastRow.queuedBytes()));
        }
    }

    MonitoredConnection(HostMonitor monitor, Socket socket) {
        this.monitor = monitor;
        this.socket = socket;
        this.endpoints = Endpoints.of(socket);
    }

    /** Records that a call has started to use the connection. */
    public void onAcquired() {
        activeCalls.incrementAndGet();
        used = true;
    }

    /**
     * Records that {@code waitingRequest} is about to be sent. Call this method only if no other call shares the
     * connection.
     */
    public void onRequestStart(WaitingRequest waitingRequest) {
        request = waitingRequest;
    }

    /** Records that the headers of a response have arrived. On a shared connection, this method has no effect. */
    public void onResponse(WaitingRequest waitingRequest) {
        if (request == waitingRequest) {
            request = null;
            acknowledgedWrites = writes.get();
        }
    }

    /** Records that a call no longer uses the connection. */
    public void onReleased(WaitingRequest waitingRequest) {
        if (request == waitingRequest) {
            request = null;
        }
        activeCalls.decrementAndGet();
    }

    /** Records a write. Call this method before and after writing, because a write can block. */
    public void onWrite(long nowNanos) {
        if (writes.get() == acknowledgedWrites) {
            quietSinceNanos = nowNanos;
        }
        writes.incrementAndGet();
        if (!queued.get() && queued.compareAndSet(false, true)) {
            monitor.add(this);
        }
    }

    /**
     * Records that data has arrived.
     *
     * @throws IOException if the connection was aborted first, so that the data must not be used
     */
    public void onRead(long nowNanos) throws IOException {
        quietSinceNanos = nowNanos;
        if (!used) {
            acknowledgedWrites = writes.get(); // During the TLS handshake, both sides take turns.
        }
        if (silence.get() != null && silence.updateAndGet(state -> state == LOST ? LOST : null) == LOST) {
            throw new VanishedHostException();
        }
    }

    /** Returns the exception to throw for a read that failed with {@code e}. */
    public IOException translateReadFailure(IOException e) {
        if (KeepAlive.hasExpired(e)) {
            silence.set(LOST);
        }
        return translateWriteFailure(e);
    }

    /**
     * Returns the exception to throw for a write that failed with {@code e}. If keepalive has expired before a write,
     * the connection was idle and the host may be back, so the exception stays that of a stale connection.
     */
    public IOException translateWriteFailure(IOException e) {
        return isLost() ? new VanishedHostException() : e;
    }

    /** Returns whether the connection was given up because the host stopped acknowledging data. */
    public boolean isLost() {
        return silence.get() == LOST;
    }

    /** Records that the socket was closed. */
    public void onClosed() {
        monitor.stopMonitoring(this);
    }

    Endpoints endpoints() {
        return endpoints;
    }

    /** Returns whether the monitor must keep this connection. Otherwise, the next write adds the connection again. */
    boolean staysQueued() {
        int writeCount = writes.get();
        if (socket.isClosed() || (used && activeCalls.get() == 0)) {
            acknowledgedWrites = writeCount; // Nobody is waiting for the host.
        }
        if (writeCount != acknowledgedWrites) {
            return true;
        }
        queued.set(false);
        return writes.get() != writeCount && queued.compareAndSet(false, true);
    }

    boolean isQuiet(long nowNanos) {
        return nowNanos - quietSinceNanos >= QUIET_PERIOD_NANOS;
    }

    /** Prepares for a reading of the table. Returns the action that evaluates the row of this connection. */
    Evaluation prepareEvaluation() {
        writesBeforeReading = writes.get();
        Silence period = silence.updateAndGet(state -> state == null ? new Silence() : state);
        return (row, nowNanos) -> {
            if (period != null && period != LOST && period == silence.get()) {
                evaluateRow(period, row, nowNanos);
            }
        };
    }

    /** Evaluates a connection's row, which is null if the reading did not contain the connection. */
    interface Evaluation {
        void accept(@Nullable Row row, long nowNanos);
    }

    private void evaluateRow(Silence period, @Nullable Row row, long nowNanos) {
        misses = row == null ? misses + 1 : 0;
        if (row == null && misses < MAX_MISSES) {
            return;
        }
        if (row == null || row.queuedBytes() == 0) {
            endSilence(period, nowNanos);
            acknowledgedWrites = writesBeforeReading; // From now on, keepalive watches the connection.
        } else if (!period.endsWith(row)) {
            extendSilence(period, row, nowNanos);
        } else if (period.lastRow != null || isQuiet(nowNanos)) {
            endSilence(period, nowNanos);
        }
    }

    private void endSilence(Silence period, long nowNanos) {
        quietSinceNanos = nowNanos;
        silence.compareAndSet(period, null);
    }

    private void extendSilence(Silence period, Row row, long nowNanos) {
        if (period.lastRow == null) {
            // If the reading is late, for example after a pause of this process, the start of the silence is unknown.
            period.startNanos = isQuiet(nowNanos) ? nowNanos - QUIET_PERIOD_NANOS : quietSinceNanos;
        }
        period.lastRow = row;
        if (row.retransmissions() < MIN_RETRANSMISSIONS) {
            return;
        }
        WaitingRequest waitingRequest = request;
        if (nowNanos - period.startNanos >= MAX_SILENCE_NANOS) {
            abort(period);
        } else if (waitingRequest != null) {
            waitingRequest.moveIfPossible(() -> abort(period));
        }
    }

    private boolean abort(Silence period) {
        if (!silence.compareAndSet(period, LOST)) {
            return false;
        }
        try (socket) {
            socket.setSoLinger(true, 0); // Otherwise, the kernel would deliver the request if the host came back.
        } catch (IOException e) {
            // The socket is already closed.
        }
        return true;
    }
}
