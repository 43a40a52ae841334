package io.rollcall.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BodyRecorderTest {
    private final BodyRecorder recorder = new BodyRecorder();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotRecordBodyWhoseSourceCatchesFailureOfConnection(boolean failsInFlush) throws IOException {
        OutputStream brokenStream = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                if (!failsInFlush) {
                    flush();
                }
            }

            @Override
            public void flush() throws IOException {
                throw new IOException("Broken pipe");
            }
        };

        recorder.write(
                out -> assertThatIOException().isThrownBy(() -> {
                    out.write('a');
                    out.flush();
                    out.write('b');
                }),
                brokenStream);

        assertThat(recorder.isRecorded()).isFalse();
    }

    @Test
    void recordsHeldBackBodyEvenIfConnectionFails() throws IOException {
        OutputStream closedStream = OutputStream.nullOutputStream();
        closedStream.close();

        assertThatIOException()
                .isThrownBy(() ->
                        recorder.writeAfterRecording(out -> out.write(new byte[BodyRecorder.MAX_BYTES]), closedStream));

        assertThat(recorder.length()).hasValue(BodyRecorder.MAX_BYTES);
    }

    @Test
    void passesHeldBackBodyOnAsSoonAsItIsTooLarge() throws IOException {
        ByteArrayOutputStream sink = new ByteArrayOutputStream();

        recorder.writeAfterRecording(
                out -> {
                    out.write(new byte[BodyRecorder.MAX_BYTES]);
                    out.flush();
                    assertThat(sink.size()).isZero();
                    out.write(1);
                    assertThat(sink.toByteArray())
                            .hasSize(BodyRecorder.MAX_BYTES + 1)
                            .endsWith(0, 1);
                },
                sink);

        assertThat(recorder.isRecorded()).isFalse();
    }
}
