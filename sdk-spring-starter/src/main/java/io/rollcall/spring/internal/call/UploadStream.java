package io.rollcall.spring.internal.call;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Passes a request body to the HTTP library, and remembers whether the library has failed. Any other failure during an
 * upload comes from the body's source. This class is not thread-safe.
 */
final class UploadStream extends FilterOutputStream {
    private final Runnable onDelivery;
    private boolean delivered;
    private boolean failed;

    private interface Operation {
        void run() throws IOException;
    }

    /** Creates a stream that flushes the first part of the body, and then runs {@code onDelivery}. */
    UploadStream(OutputStream out, Runnable onDelivery) {
        super(out);
        this.onDelivery = onDelivery;
    }

    boolean hasFailed() {
        return failed;
    }

    @Override
    public void write(int b) throws IOException {
        callLibrary(() -> out.write(b));
    }

    @Override
    public void write(byte[] part, int offset, int length) throws IOException {
        callLibrary(() -> out.write(part, offset, length));
        if (length > 0 && !delivered) {
            flush();
            delivered = true;
            onDelivery.run();
        }
    }

    @Override
    public void flush() throws IOException {
        callLibrary(out::flush);
    }

    @Override
    public void close() throws IOException {
        callLibrary(super::close);
    }

    private void callLibrary(Operation operation) throws IOException {
        try {
            operation.run();
        } catch (IOException | RuntimeException e) {
            failed = true;
            throw e;
        }
    }
}
