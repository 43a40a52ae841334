package io.rollcall.internal.okhttp.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BatchingOutputTest {
    private static final int SEGMENT_BYTES = 8_192;

    @Test
    void joinsWritesOnlyUntilNextFlush() throws IOException {
        List<Integer> writeSizes = new ArrayList<>();
        ByteArrayOutputStream socket = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                writeSizes.add(length / SEGMENT_BYTES);
                super.write(bytes, offset, length);
            }
        };
        BatchingOutput output = new BatchingOutput(socket);
        byte[] body = new byte[10 * SEGMENT_BYTES];
        new Random(1).nextBytes(body);

        output.startBatching();
        for (int segment = 0; segment < 9; segment++) {
            output.write(body, segment * SEGMENT_BYTES, SEGMENT_BYTES);
        }
        output.flush();
        output.write(body, 9 * SEGMENT_BYTES, SEGMENT_BYTES);

        assertThat(writeSizes).containsExactly(4, 4, 1, 1);
        assertThat(socket.toByteArray()).isEqualTo(body);
    }
}
