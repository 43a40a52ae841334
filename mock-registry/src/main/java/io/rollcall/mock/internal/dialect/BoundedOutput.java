package io.rollcall.mock.internal.dialect;

import io.rollcall.mock.instance.RejectedRequestException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** A response buffer that is limited to 32 MiB or 1/16 of the maximum heap, whichever is smaller. */
public final class BoundedOutput extends ByteArrayOutputStream {
    private static final long MAX_BYTES = 32L << 20;
    private static final int HEAP_DIVISOR = 16;
    private static final int INITIAL_CAPACITY = 512;

    private final long maxBytes = Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    private final LongConsumer reserveMemory;

    /**
     * @param reserveMemory a callback that reserves memory for the buffer's new size, and throws if no memory is
     *     available
     */
    public BoundedOutput(LongConsumer reserveMemory) {
        super(INITIAL_CAPACITY);
        this.reserveMemory = reserveMemory;
    }

    @Override
    public synchronized void write(int value) {
        reserveCapacity(1);
        super.write(value);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        reserveCapacity(length);
        super.write(bytes, offset, length);
    }

    private void reserveCapacity(int extraBytes) {
        long size = (long) count + extraBytes;
        if (size > maxBytes) {
            throw RejectedRequestException.full(
                    "response", "larger than clients accept", maxBytes + " bytes", "Ask for one service at a time.");
        }
        if (size > buf.length) {
            reserveMemory.accept(Math.max(size, 2L * buf.length));
        }
    }

    /** Returns the written bytes without copying them. */
    public synchronized ByteBuffer asByteBuffer() {
        return ByteBuffer.wrap(buf, 0, count);
    }
}
