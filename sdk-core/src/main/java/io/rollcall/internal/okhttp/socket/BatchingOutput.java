package io.rollcall.internal.okhttp.socket;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Joins the writes of one large request. Okio writes 8 KB at a time, and the system calls then cost more than all other
 * work for a body in memory. An idle connection holds no buffer. Only the call that holds the connection may write.
 */
final class BatchingOutput extends FilterOutputStream {
    private static final int BATCH_BYTES = 32 * 1024;

    private final OutputStream socketOutput;

    BatchingOutput(OutputStream socketOutput) {
        super(socketOutput);
        this.socketOutput = socketOutput;
    }

    /** Holds back the following writes until a batch is full. The next flush ends that. */
    void startBatching() {
        out = new BufferedOutputStream(socketOutput, BATCH_BYTES);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
    }

    @Override
    public void flush() throws IOException {
        OutputStream batch = out;
        out = socketOutput;
        batch.flush();
    }
}
