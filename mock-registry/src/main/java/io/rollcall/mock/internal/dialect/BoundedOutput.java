package io.rollcall.mock.internal.dialect;

import io.rollcall.mock.instance.RejectedRequestException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** A response buffer that is limited to 32 MiB or 1/16 of the maximum heap, whichever is smaller. */
public final class BoundedOutput extends ByteArrayOutputStream {
    private static final long MAX_BYTES = 32L << 20;
    private static final int HEAP_SHARE = 16;
    private static final int SMALL = 512;

    private final long maximum = Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    private final LongConsumer room;

    /** @param room a callback that reserves memory for the buffer's new size, and throws if no memory is available */
    public BoundedOutput(LongConsumer room) {
        super(SMALL);
        this.room = room;
    }

    @Override
    public synchronized void write(int value) {
        grow(1);
        super.write(value);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        grow(length);
        super.write(bytes, offset, length);
    }

    private void grow(int more) {
        long size = (long) count + more;
        if (size > maximum) {
            throw RejectedRequestException.full(
                    "response", "larger than clients accept", maximum + " bytes", "Ask for one service at a time.");
        }
        if (size > buf.length) {
            room.accept(Math.max(size, 2L * buf.length));
        }
    }

    /** Returns the written bytes without copying them. */
    public synchronized ByteBuffer asByteBuffer() {
        return ByteBuffer.wrap(buf, 0, count);
    }
}
