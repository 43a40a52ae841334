package io.rollcall.internal.registry.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.internal.json.UnreadableException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import okio.Buffer;
import okio.ForwardingSource;
import okio.Okio;
import okio.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EventReaderTest {
    private final List<String> events = new ArrayList<>();
    private int keepAlives;

    @ParameterizedTest
    @CsvSource({
        "'event: snapshot|data: {}||', snapshot={}",
        "'data: {}||', message={}",
        "'event:|data: {}||', message={}",
        "'event:snapshot|data:{}||', snapshot={}",
        "'data:  two spaces||', 'message= two spaces'",
        "'data: a:b||', message=a:b",
        "'data: first|data: second||', message=first second",
        "'data|data||', 'message= '",
        "'data: ü||', message=ü",
        "'id: 7|retry: 10|what: ever|: comment|data: x||', message=x"
    })
    void readsEventTypeAndData(String stream, String event) throws IOException {
        read(stream.replace("|", "\n"));
        read(stream.replace("|", "\r\n"));

        assertThat(events).containsExactly(event, event);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "||||",
                ": comment||",
                "event: snapshot||",
                "data: without an end",
                "data: without a blank line|",
                "dataset: x||",
                "a field without a colon||"
            })
    void ignoresEventWithoutData(String stream) throws IOException {
        read(stream.replace("|", "\n"));

        assertThat(events).isEmpty();
    }

    @Test
    void resetsTypeAfterEachEvent() throws IOException {
        read("event: snapshot\ndata: 1\n\ndata: 2\n\nevent: snapshot\n\ndata: 3\n\n");

        assertThat(events).containsExactly("snapshot=1", "message=2", "message=3");
    }

    @Test
    void treatsAnyInputAsKeepAlive() throws IOException {
        read(byteByByte(new Buffer().writeUtf8(": beat\n\ndata: x\r\n\r\n")));

        assertThat(events).containsExactly("message=x");
        assertThat(keepAlives).isEqualTo(": beat\n\ndata: x\r\n\r\n".length());
    }

    @Test
    void skipsRestOfOversizedMultilineEvent() throws IOException {
        read(lines(33).writeUtf8("\ndata: next\n\n"));

        assertThat(events).containsExactly("message, cut", "message=next");
    }

    @Test
    void skipsRestOfOverlongLine() throws IOException {
        Buffer stream = new Buffer().writeUtf8("event: snapshot\r\ndata: ");
        read(stream.write(new byte[33 << 20]).writeUtf8("\r\nid: 7\r\n\r\ndata: next\r\n\r\n"));

        assertThat(events).containsExactly("snapshot, cut", "message=next");
    }

    @Test
    void dropsOversizedEventAtEndOfStream() throws IOException {
        read(lines(33));

        assertThat(events).isEmpty();
    }

    @Test
    @Tag("extended")
    void failsStreamOnEndlessEvent() {
        assertThatThrownBy(() -> read(lines(161)))
                .isInstanceOf(UnreadableException.class)
                .hasMessage("an event is larger than 134217728 bytes");
        assertThat(events).isEmpty();
    }

    private static Buffer lines(int mebibytes) {
        Buffer lines = new Buffer();
        for (int i = 0; i < mebibytes; i++) {
            lines.writeUtf8("data: ").write(new byte[1 << 20]).writeUtf8("\n");
        }
        return lines;
    }

    private void read(String stream) throws IOException {
        read(new Buffer().writeUtf8(stream));
    }

    private void read(Source stream) throws IOException {
        new EventReader(Okio.buffer(stream), new EventRecorder()).readAll();
    }

    private static Source byteByByte(Source source) {
        return new ForwardingSource(source) {
            @Override
            public long read(Buffer sink, long byteCount) throws IOException {
                return super.read(sink, Math.min(1, byteCount));
            }
        };
    }

    private final class EventRecorder implements EventReader.Listener {
        @Override
        public void onDataReceived() {
            keepAlives++;
        }

        @Override
        public void onEvent(String type, byte[] data, boolean isCut) {
            events.add(
                    isCut ? type + ", cut" : type + "=" + new String(data, StandardCharsets.UTF_8).replace('\n', ' '));
        }
    }
}
