package io.rollcall.mock.internal.server;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioIoThread;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.StreamSourceConduit;

/**
 * An open connection that the {@link ConnectionGate} tracks. This conduit counts the bytes that the client sends, and
 * discards any input after the final request.
 *
 * <p><b>Concurrency.</b> The gate's monitor guards the package-private fields. The private fields are confined to the
 * connection's I/O thread.
 */
public final class AdmittedConnection extends AbstractStreamSourceConduit<StreamSourceConduit> {
    static final long NEVER = Long.MAX_VALUE;

    private static final int BUFFER_BYTES = 8 * 1024;
    private static final long MAX_DROPPED_BYTES = 4 * 1024 * 1024;

    final InetSocketAddress peer;
    final Object key;
    /** The bytes received so far for the incomplete request. */
    long unfinished;
    /** The size of the request that is being served, in bytes. */
    long request;
    /** The deadline of the connection, measured in timer ticks of the {@link ConnectionGate}. */
    long closeAt = NEVER;
    /** Whether the connection is sending its final response. */
    boolean ending;

    boolean removed;

    private final StreamConnection connection;
    private LongConsumer count = bytes -> {};
    private boolean dropping;
    private long dropped;

    /** @param key the key that identifies the client */
    AdmittedConnection(StreamConnection connection, InetSocketAddress peer, Object key) {
        super(connection.getSourceChannel().getConduit());
        this.connection = connection;
        this.peer = peer;
        this.key = key;
    }

    /**
     * Installs this conduit on the connection. The conduit then passes the byte count of each non-empty read to
     * {@code received}.
     */
    void open(LongConsumer received) {
        count = received;
        connection.getSourceChannel().setConduit(this);
    }

    /** Discards all further input. After 4 MiB have been discarded, reads report the end of the stream. */
    void dropRest() {
        dropping = true;
    }

    @Override
    public int read(ByteBuffer to) throws IOException {
        return dropping ? drop() : (int) recordBytesRead(next.read(to));
    }

    @Override
    public long read(ByteBuffer[] to, int offset, int length) throws IOException {
        return dropping ? drop() : recordBytesRead(next.read(to, offset, length));
    }

    private long recordBytesRead(long read) {
        if (read > 0) {
            count.accept(read);
        }
        return read;
    }

    /** Discards the available input. Returns -1 at the end of the stream, or 0 if more input may follow. */
    private int drop() throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        int read = next.read(buffer);
        while (read > 0 && dropped < MAX_DROPPED_BYTES) {
            dropped += read;
            buffer.clear();
            read = next.read(buffer);
        }
        return read > 0 ? -1 : read;
    }

    boolean isOfThisThread() {
        return connection.getIoThread() == Thread.currentThread();
    }

    /** Closes the connection. Any thread may call this method. */
    void close() {
        if (isOfThisThread()) {
            IoUtils.safeClose(connection);
        } else {
            close(connection.getIoThread(), connection);
        }
    }

    /** Closes a connection on its I/O thread, because Undertow's connections are not thread-safe. */
    public static void close(XnioIoThread thread, Closeable connection) {
        try {
            thread.execute(() -> IoUtils.safeClose(connection));
        } catch (RejectedExecutionException serverHasStopped) {
            IoUtils.safeClose(connection);
        }
    }
}
