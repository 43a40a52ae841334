package io.rollcall.internal.http;

import io.rollcall.time.TimeSource;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import okhttp3.Connection;
import org.jspecify.annotations.Nullable;

/**
 * A socket to an instance that detects two connection states that OkHttp misses.
 *
 * <ul>
 *   <li>For HTTP/1.1, it detects that the server has closed an idle connection. This non-blocking check requires a
 *       {@link SocketChannel}. An interrupt closes the channel, which is acceptable because the connection serves only
 *       one call at a time.
 *   <li>For HTTP/2, it detects a half-open connection, for example after a firewall has dropped its state. OkHttp tests
 *       a connection after a read timeout but not after a cancellation, and Rollcall enforces timeouts by cancelling
 *       calls. HTTP/2 uses plain sockets, so that an interrupt does not close a shared connection.
 * </ul>
 *
 * <p>OkHttp calls {@link #isClosed()} before it reuses a connection. An unresponsive socket reports itself as closed,
 * so its connection gets no new calls. Running calls continue, and OkHttp closes the connection after the last call.
 *
 * <p><em>Concurrency:</em> thread-safe, except that only the call that holds the connection may use {@link #wasIdle()}
 * and {@link #hasEnded()}.
 */
final class InstanceSocket extends DelegatingSocket {
    /**
     * How long a connection may receive nothing before it counts as unresponsive, unless a call times out first. OkHttp
     * uses the same timeout for pings.
     */
    static final Duration PATIENCE = Duration.ofSeconds(1);

    /**
     * Requests that follow a response within this time skip the stale check. The check would slow back-to-back requests
     * by 10%, and could not reliably detect such a recent close.
     */
    private static final long PAUSE_NANOS = 50_000;

    /** The maximum number of times that a request polls the reader thread, which takes about 100 ms. */
    private static final int MAX_LOOKS = 1_000;

    /**
     * After reading for this long, the reader thread has consumed the earlier data and is busy with other responses.
     */
    private static final long BUSY_NANOS = Duration.ofMillis(1).toNanos();

    private final @Nullable SocketChannel channel;
    private final TimeSource time;
    private boolean served;
    private volatile long heardNanos;
    /** The time at which the current write started, or 0 if no write is in progress. */
    private volatile long writingNanos;

    private volatile boolean reading;
    private volatile boolean unread;
    private volatile @Nullable Silence silence;

    /**
     * A period in which requests got no response.
     *
     * @param sinceNanos when the first unanswered request was sent; any data that arrives later ends the period
     * @param limitNanos when the connection stops accepting new calls
     */
    private record Silence(long sinceNanos, long limitNanos) {}

    /**
     * Wraps {@code socket}.
     *
     * @param channel the channel of {@code socket}, or null if it has none
     */
    InstanceSocket(Socket socket, @Nullable SocketChannel channel, TimeSource time) throws IOException {
        super(socket);
        this.channel = channel;
        this.time = time;
        this.heardNanos = time.nanoTime();
    }

    static InstanceSocket on(SocketChannel channel, TimeSource time) throws IOException {
        return new InstanceSocket(channel.socket(), channel, time);
    }

    /** Returns the {@code InstanceSocket} of {@code connection}, or null if there is none. */
    static @Nullable InstanceSocket of(@Nullable Connection connection) {
        Socket socket = connection == null ? null : connection.socket();
        if (socket == null || socket instanceof InstanceSocket) {
            return (InstanceSocket) socket;
        }
        try {
            return socket.getOption(Self.OPTION); // A TLS socket delegates this to the underlying socket.
        } catch (IOException | UnsupportedOperationException e) {
            return null;
        }
    }

    @Override
    public void connect(SocketAddress endpoint, int timeout) throws IOException {
        super.connect(InstanceSockets.retargeted(endpoint), timeout);
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new Heard(super.getInputStream());
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return new Written(super.getOutputStream());
    }

    @Override
    public <T> T getOption(SocketOption<T> name) throws IOException {
        return name == Self.OPTION ? name.type().cast(this) : super.getOption(name);
    }

    @Override
    public boolean isClosed() {
        return super.isClosed() || unread || isSilent();
    }

    /**
     * Sets whether part of an HTTP/1.1 response is still unread. The socket then reports itself as closed, because
     * OkHttp might otherwise reuse the connection of a leaked response.
     */
    void unread(boolean now) {
        unread = now;
    }

    boolean isWriting() {
        return writingNanos != 0;
    }

    /**
     * Closes the connection if a write has been blocked for too long. With HTTP/2, a blocked write would stall the
     * cancelled call and all other calls on the connection.
     */
    void endWrite() {
        long since = writingNanos;
        if (since != 0 && time.nanoTime() - since >= PATIENCE.toNanos()) {
            try {
                close();
            } catch (IOException e) {
                // The blocked write fails anyway.
            }
        }
    }

    private boolean isSilent() {
        Silence known = silence;
        return known != null && lasts(known) && time.nanoTime() - known.limitNanos >= 0;
    }

    private boolean lasts(Silence known) {
        return heardNanos - known.sinceNanos < 0;
    }

    /**
     * Records that a request got no response.
     *
     * @param sentNanos a time no later than when the request was sent
     * @param late whether the caller's time limit expired, in which case there is no grace period
     */
    synchronized void unanswered(long sentNanos, boolean late) {
        Silence known = silence;
        long limit = late ? sentNanos : sentNanos + PATIENCE.toNanos();
        silence = known == null || !lasts(known)
                ? new Silence(sentNanos, limit)
                : new Silence(known.sinceNanos, limit - known.limitNanos < 0 ? limit : known.limitNanos);
    }

    /**
     * Returns whether the connection has been idle since the previous request. Called before each HTTP/1.1 request.
     *
     * <p>This method also disables the socket's read timeout, because OkHttp enforces that timeout itself. With a
     * socket timeout, each read from a channel takes seven system calls instead of one.
     */
    boolean wasIdle() throws IOException {
        setSoTimeout(0);
        boolean idle = served && time.nanoTime() - heardNanos >= PAUSE_NANOS;
        served = true;
        return idle;
    }

    /** Marks a connection that was opened ahead of time as idle. */
    void idles() {
        served = true;
    }

    /**
     * Checks without blocking whether the server has closed the connection or sent unsolicited data, such as a 408
     * response. Also returns true if the state is unknown. Do not use the connection after a result of true, because
     * the check consumes data.
     */
    boolean hasEnded() {
        if (channel == null) {
            return true;
        }
        try {
            channel.configureBlocking(false);
            try {
                return channel.read(ByteBuffer.allocate(1)) != 0;
            } finally {
                channel.configureBlocking(true);
            }
        } catch (IOException e) {
            return true;
        }
    }

    /**
     * Waits until the HTTP/2 reader thread has processed all received data. The reader has caught up when it blocks for
     * more data or has closed the connection.
     */
    void awaitReader() {
        long start = time.nanoTime();
        for (int looks = 0; looks < MAX_LOOKS && heardNanos - start < BUSY_NANOS && isBehind(); looks++) {
            LockSupport.parkNanos(50_000);
        }
    }

    private boolean isBehind() {
        try {
            return !super.isClosed() && (!reading || super.getInputStream().available() > 0);
        } catch (IOException e) {
            return false; // The socket was closed concurrently.
        }
    }

    /** A socket option whose value is the {@code InstanceSocket} itself. */
    private record Self(String name, Class<InstanceSocket> type) implements SocketOption<InstanceSocket> {
        static final Self OPTION = new Self("INSTANCE_SOCKET", InstanceSocket.class);
    }

    private final class Heard extends FilterInputStream {
        Heard(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            reading = true;
            try {
                int count = super.read(bytes, offset, length);
                heardNanos = time.nanoTime();
                return count;
            } catch (ClosedChannelException e) {
                throw asOfASocket(e);
            } finally {
                reading = false;
            }
        }
    }

    private final class Written extends FilterOutputStream {
        Written(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            writingNanos = time.nanoTime();
            try {
                out.write(bytes, offset, length);
                writingNanos = 0;
            } catch (ClosedChannelException e) {
                throw asOfASocket(e);
            }
        }
    }

    /** Converts a channel's exception to the exception that a plain socket throws if it is closed while in use. */
    private static IOException asOfASocket(ClosedChannelException e) {
        IOException usual = e instanceof ClosedByInterruptException
                ? new InterruptedIOException("interrupted")
                : new SocketException("Socket closed");
        usual.initCause(e);
        return usual;
    }
}
