package io.rollcall.mock.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.function.IntConsumer;

/** Copies bytes from one socket to another and propagates the end of the stream. Confined to the proxy's thread. */
final class ByteRelay {
    private static final int BUFFER_BYTES = 16 * 1024;

    private final SocketChannel source;
    private final SocketChannel sink;
    private final IntConsumer onRead;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private boolean inputEnded;
    private boolean finished;

    /** @param onRead a callback that receives the number of bytes after each read */
    ByteRelay(SocketChannel source, SocketChannel sink, IntConsumer onRead) {
        this.source = source;
        this.sink = sink;
        this.onRead = onRead;
    }

    void transfer() throws IOException {
        while (!inputEnded || buffer.hasRemaining()) {
            if (buffer.hasRemaining() && sink.write(buffer) == 0) {
                return;
            }
            if (!buffer.hasRemaining() && !inputEnded && read() == 0) {
                return;
            }
        }
        if (!finished) {
            finished = true;
            sink.shutdownOutput();
        }
    }

    private int read() throws IOException {
        buffer.clear();
        int bytesRead = source.read(buffer);
        buffer.flip();
        inputEnded = bytesRead < 0;
        if (bytesRead > 0) {
            onRead.accept(bytesRead);
        }
        return bytesRead;
    }

    boolean isFinished() {
        return finished;
    }

    int readInterest() {
        return inputEnded || buffer.hasRemaining() ? 0 : SelectionKey.OP_READ;
    }

    int writeInterest() {
        return buffer.hasRemaining() ? SelectionKey.OP_WRITE : 0;
    }
}
