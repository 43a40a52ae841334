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
    static final long NO_DEADLINE = Long.MAX_VALUE;

    private static final int BUFFER_BYTES = 8 * 1024;
    private static final long MAX_DROPPED_BYTES = 4 * 1024 * 1024;

    final InetSocketAddress peer;
    final Object clientKey;
    /** The bytes received so far for the incomplete request. */
    long unfinishedBytes;
    /** The size of the request that is being served, in bytes. */
    long requestBytes;
    /** The deadline of the connection, measured in timer ticks of the {@link ConnectionGate}. */
    long deadlineTick = NO_DEADLINE;
    /** Whether the connection is sending its final response. */
    boolean closing;

    boolean removed;

    private final StreamConnection connection;
    private LongConsumer readListener = bytes -> {};
    private boolean dropping;
    private long droppedBytes;

    /** @param clientKey the key that identifies the client */
    AdmittedConnection(StreamConnection connection, InetSocketAddress peer, Object clientKey) {
        super(connection.getSourceChannel().getConduit());
        this.connection = connection;
        this.peer = peer;
        this.clientKey = clientKey;
    }

    /**
     * Installs this conduit on the connection. The conduit then passes the byte count of each non-empty read to
     * {@code listener}.
     */
    void install(LongConsumer listener) {
        readListener = listener;
        connection.getSourceChannel().setConduit(this);
    }

    /** Discards all further input. After 4 MiB have been discarded, reads report the end of the stream. */
    void dropFurtherInput() {
        dropping = true;
    }

    @Override
    public int read(ByteBuffer destination) throws IOException {
        return dropping ? dropInput() : (int) recordBytesRead(next.read(destination));
    }

    @Override
    public long read(ByteBuffer[] destination, int offset, int length) throws IOException {
        return dropping ? dropInput() : recordBytesRead(next.read(destination, offset, length));
    }

    private long recordBytesRead(long bytesRead) {
        if (bytesRead > 0) {
            readListener.accept(bytesRead);
        }
        return bytesRead;
    }

    /** Discards the available input. Returns -1 at the end of the stream, or 0 if more input may follow. */
    private int dropInput() throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        int bytesRead = next.read(buffer);
        while (bytesRead > 0 && droppedBytes < MAX_DROPPED_BYTES) {
            droppedBytes += bytesRead;
            buffer.clear();
            bytesRead = next.read(buffer);
        }
        return bytesRead > 0 ? -1 : bytesRead;
    }

    boolean isOnIoThread() {
        return connection.getIoThread() == Thread.currentThread();
    }

    /** Closes the connection. Any thread may call this method. */
    void close() {
        if (isOnIoThread()) {
            IoUtils.safeClose(connection);
        } else {
            close(connection.getIoThread(), connection);
        }
    }

    /** Closes a connection on its I/O thread, because Undertow's connections are not thread-safe. */
    public static void close(XnioIoThread thread, Closeable connection) {
        try {
            thread.execute(() -> IoUtils.safeClose(connection));
        } catch (RejectedExecutionException e) {
            IoUtils.safeClose(connection);
        }
    }
}
