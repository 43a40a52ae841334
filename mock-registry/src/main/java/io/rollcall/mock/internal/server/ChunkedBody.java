package io.rollcall.mock.internal.server;

import io.undertow.conduits.ReadDataStreamSourceConduit;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.xnio.IoUtils;
import org.xnio.channels.StreamSinkChannel;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitReadableByteChannel;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Reads a chunked request body in place of Undertow's reader. Undertow's reader accepts malformed chunks and logs a
 * stack trace for oversized bodies. Undertow also closes the connection before an error response can be sent. Not
 * thread-safe.
 */
final class ChunkedBody extends AbstractStreamSourceConduit<StreamSourceConduit> {
    private final HttpServerExchange exchange;
    private final HttpServerConnection connection;
    private final ChunkDecoder decoder;
    private final long maxBytes;
    private long receivedBytes;
    private boolean failed;

    private ChunkedBody(HttpServerExchange exchange, HttpServerConnection connection, long maxBytes) {
        super(new ReadDataStreamSourceConduit(connection.getOriginalSourceConduit(), connection));
        this.exchange = exchange;
        this.connection = connection;
        this.maxBytes = maxBytes;
        this.decoder = new ChunkDecoder(maxBytes);
    }

    /**
     * Installs this reader if the request has a chunked body.
     *
     * @param maxBytes the maximum number of body bytes to read, including discarded bytes
     */
    static void install(HttpServerExchange exchange, long maxBytes) {
        if (!exchange.isRequestComplete()
                && exchange.getRequestHeaders().contains(Headers.TRANSFER_ENCODING)
                && exchange.getConnection() instanceof HttpServerConnection connection) {
            exchange.addRequestWrapper(
                    (defaultConduit, wrappedExchange) -> new ChunkedBody(wrappedExchange, connection, maxBytes));
        }
    }

    @Override
    public int read(ByteBuffer destination) throws IOException {
        int start = destination.position();
        while (!decoder.isDone() && destination.hasRemaining() && decodeMore(destination)) {
            // Keep decoding until the buffer is full, no input is available, or the body is complete.
        }
        int count = destination.position() - start;
        if (count > 0 || !decoder.isDone()) {
            return count;
        }
        // Mark the request as complete only after the whole body has been read. As soon as the request is complete,
        // Undertow starts to read the next request.
        Connectors.terminateRequest(exchange);
        return -1;
    }

    /** Decodes the available input, and returns false if no input was available. */
    private boolean decodeMore(ByteBuffer destination) throws IOException {
        PooledByteBuffer pooledBuffer = connection.getByteBufferPool().allocate();
        try {
            ByteBuffer buffer = pooledBuffer.getBuffer();
            int count = failed ? -1 : next.read(buffer);
            if (count < 0) {
                throw new ChunkDecoder.BrokenChunkException("end");
            }
            buffer.flip();
            decoder.decode(buffer, destination);
            recordBytesRead(count - buffer.remaining());
            if (buffer.hasRemaining()) {
                connection.ungetRequestBytes(pooledBuffer);
                pooledBuffer = null;
            }
            return count > 0;
        } catch (IOException e) {
            failed = true;
            exchange.setPersistent(false);
            throw e;
        } finally {
            if (pooledBuffer != null) {
                pooledBuffer.close();
            }
        }
    }

    private void recordBytesRead(int count) throws IOException {
        receivedBytes += count;
        if (receivedBytes > maxBytes) {
            throw new BodyTooLargeException();
        }
    }

    @Override
    public long read(ByteBuffer[] destination, int offset, int length) throws IOException {
        for (int i = offset; i < offset + length; i++) {
            if (destination[i].hasRemaining()) {
                return read(destination[i]);
            }
        }
        return 0;
    }

    @Override
    public long transferTo(long position, long count, FileChannel target) throws IOException {
        return target.transferFrom(new ConduitReadableByteChannel(this), position, count);
    }

    @Override
    public long transferTo(long count, ByteBuffer throughBuffer, StreamSinkChannel target) throws IOException {
        return IoUtils.transfer(new ConduitReadableByteChannel(this), count, throughBuffer, target);
    }

    @Override
    public void terminateReads() throws IOException {
        if (!decoder.isDone()) {
            exchange.setPersistent(false);
        }
        super.terminateReads();
    }
}
