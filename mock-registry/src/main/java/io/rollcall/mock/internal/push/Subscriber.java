package io.rollcall.mock.internal.push;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.internal.store.InstanceQueries;
import io.rollcall.mock.internal.store.ServiceState;
import io.rollcall.mock.internal.store.SharedBytes;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.XnioIoThread;
import org.xnio.channels.StreamSinkChannel;

/**
 * One open event stream. The subscriber writes one event at a time, directly from bytes that all subscribers share. No
 * events are queued for a slow client. When the socket becomes writable again, the subscriber sends the latest state.
 *
 * <p>Undertow's server-sent event support is not used, for two reasons. Undertow copies each event for each subscriber,
 * and it cannot send comment text.
 *
 * <p><b>Concurrency.</b> Any thread may call {@link #wake}, {@link #keepAlive} and {@link #end}, which only schedule a
 * task. All other work is confined to the connection's I/O thread.
 */
public final class Subscriber implements Waiters.Waiter {
    private static final byte[] FIRST_COMMENT = ": rollcall\n\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEEP_ALIVE = ": beat\n\n".getBytes(StandardCharsets.US_ASCII);

    /** The final line of a stream, which tells clients how long to wait before reconnecting. */
    private static final byte[] RETRY_HINT = "retry: 1000\n\n".getBytes(StandardCharsets.US_ASCII);

    private static final long RETRY_MILLIS = 100;

    private final List<String> services;
    private final long memory;
    private final EventCursor cursor;
    private final Function<ServiceState, byte[]> renderer;
    private final RegistryClock clock;
    private final long stallTimeoutNanos;
    private final HttpServerExchange exchange;
    private final StreamSinkChannel channel;
    private final XnioIoThread thread;
    private final AtomicBoolean wakePending = new AtomicBoolean();
    private final UnsentBytes unsentBytes;
    /** The gzip state, or null if the stream is not compressed. */
    private final @Nullable SharedGzip gzip;
    /** True while the socket's send buffer is full. Calls to {@link #wake} have no effect while the buffer is full. */
    private volatile boolean sendBufferFull;

    private @Nullable ByteBuffer pendingBytes;
    private volatile UnsentBytes.@Nullable Reservation reservation;
    private long lastProgressNanos;
    private boolean closing;
    private boolean retryHintSent;
    private boolean closed;
    private BooleanSupplier isFrozen = () -> false;
    private Runnable onClose = () -> {};

    /**
     * Creates a subscriber. Call this constructor on the exchange's I/O thread, before the response has started.
     *
     * @param services the distinct subscribed services
     * @param memory the memory reserved for this subscriber, in bytes
     * @param lastRevision the last revision that the client received, or -1 for none
     * @param withChanges whether the client accepts incremental changes instead of snapshots
     * @param renderer a function that serializes a service's state as an event that all streams share
     * @param isCompressed whether the stream is compressed with gzip
     * @param unsentBytes limits the memory of events that clients have not read
     * @param stallTimeout how long the client may stop reading before its connection is closed
     */
    public Subscriber(
            HttpServerExchange exchange,
            List<String> services,
            long memory,
            long lastRevision,
            boolean withChanges,
            InstanceQueries store,
            Function<ServiceState, byte[]> renderer,
            boolean isCompressed,
            UnsentBytes unsentBytes,
            RegistryClock clock,
            Duration stallTimeout) {
        this.services = List.copyOf(services);
        this.memory = memory;
        this.cursor = new EventCursor(store, this.services, lastRevision, withChanges);
        this.renderer = renderer;
        this.unsentBytes = unsentBytes;
        this.clock = clock;
        this.stallTimeoutNanos = stallTimeout.toNanos();
        this.exchange = exchange;
        this.channel = exchange.getResponseChannel();
        this.thread = exchange.getIoThread();
        this.gzip = isCompressed ? new SharedGzip() : null;
        this.pendingBytes = ByteBuffer.wrap(gzip == null ? FIRST_COMMENT : gzip.encodeFirstPart(FIRST_COMMENT));
        this.lastProgressNanos = clock.nanos();
    }

    @Override
    public List<String> services() {
        return services;
    }

    long memory() {
        return memory;
    }

    /**
     * Starts sending events.
     *
     * @param isFrozen tells whether push events are suspended
     * @param onClose runs when the stream closes for any reason, possibly more than once
     */
    void start(BooleanSupplier isFrozen, Runnable onClose) {
        this.isFrozen = isFrozen;
        this.onClose = onClose;
        exchange.getConnection().addCloseListener(connection -> {
            releaseReservation();
            onClose.run();
        });
        try {
            exchange.addExchangeCompleteListener((completedExchange, next) -> {
                closed = true;
                releaseReservation();
                onClose.run();
                next.proceed();
            });
        } catch (IllegalStateException alreadyComplete) {
            abort();
            return;
        }
        if (exchange.getConnection().isOpen()) {
            wake();
        } else {
            // The connection closed before the close listener was added.
            abort();
        }
    }

    /** Schedules the next event, unless a send is already scheduled or the socket's send buffer is full. */
    @Override
    public void wake() {
        if (!sendBufferFull && wakePending.compareAndSet(false, true)) {
            runOnIoThread(this::sendNext);
        }
    }

    void keepAlive() {
        runOnIoThread(() -> {
            if (pendingBytes == null) {
                write(gzip == null ? KEEP_ALIVE : gzip.encodeStoredBlock(KEEP_ALIVE));
            } else if (clock.nanos() - lastProgressNanos >= stallTimeoutNanos) {
                abort();
            }
        });
    }

    /** Finishes the current event, sends the reconnect delay, and closes the connection. */
    @Override
    public void end() {
        runOnIoThread(() -> {
            closing = true;
            if (pendingBytes == null) {
                finish();
            }
        });
    }

    private void finish() {
        if (!retryHintSent) {
            retryHintSent = true;
            write(gzip == null ? RETRY_HINT : gzip.encodeLastPart(RETRY_HINT));
        }
        if (pendingBytes == null && !closed) {
            closed = true;
            exchange.setPersistent(false);
            exchange.endExchange();
        }
    }

    private void runOnIoThread(Runnable task) {
        try {
            thread.execute(() -> {
                if (!closed) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException e) {
            // The I/O thread has already stopped.
            IoUtils.safeClose(exchange.getConnection());
        }
    }

    private void sendNext() {
        wakePending.set(false);
        if (sendBufferFull || pendingBytes != null && !tryFlush()) {
            return;
        }
        if (closing) {
            finish();
            return;
        }
        ServiceState state = cursor.next(isFrozen.getAsBoolean());
        if (state != null) {
            send(state);
        }
    }

    private void send(ServiceState state) {
        SharedBytes sharedBytes =
                gzip == null ? state.rendered().event() : state.rendered().gzipEvent();
        UnsentBytes.Reservation newReservation =
                unsentBytes.reserve(sharedBytes, state.size(), () -> runOnIoThread(this::abort));
        if (newReservation == null) {
            cursor.rewind();
            wakeLater();
            return;
        }
        reservation = newReservation;
        byte[] event = renderer.apply(state);
        if (gzip == null) {
            write(event);
        } else {
            gzip.recordSent(event);
            write(sharedBytes.get(() -> SharedGzip.compressPart(event)));
        }
        // Send one event per task, so that the other streams on this thread are not starved.
        wake();
    }

    /**
     * Schedules another send attempt after a delay. The memory limit is currently used up by data that other clients
     * have not read.
     */
    private void wakeLater() {
        try {
            thread.executeAfter(this::wake, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            IoUtils.safeClose(exchange.getConnection());
        }
    }

    private void write(byte[] bytes) {
        pendingBytes = ByteBuffer.wrap(bytes);
        lastProgressNanos = clock.nanos();
        tryFlush();
    }

    /**
     * Writes as much as the socket accepts, and returns whether everything was written. Writing resumes when the socket
     * is writable.
     */
    private boolean tryFlush() {
        ByteBuffer buffer = pendingBytes;
        try {
            while (buffer != null && buffer.hasRemaining()) {
                if (channel.write(buffer) == 0) {
                    return continueWhenWritable();
                }
                lastProgressNanos = clock.nanos();
            }
            if (!channel.flush()) {
                return continueWhenWritable();
            }
            pendingBytes = null;
            releaseReservation();
            return true;
        } catch (IOException e) {
            abort();
            return false;
        }
    }

    private boolean continueWhenWritable() {
        sendBufferFull = true;
        channel.getWriteSetter().set(ignored -> {
            if (!closed && tryFlush()) {
                channel.suspendWrites();
                sendBufferFull = false;
                wake();
            }
        });
        channel.resumeWrites();
        return false;
    }

    private void abort() {
        closed = true;
        pendingBytes = null;
        releaseReservation();
        IoUtils.safeClose(exchange.getConnection());
        onClose.run();
    }

    private void releaseReservation() {
        UnsentBytes.Reservation currentReservation = reservation;
        if (currentReservation != null) {
            reservation = null;
            currentReservation.release();
        }
    }
}
