package io.rollcall.internal.registry.http;

import io.rollcall.registry.internal.json.UnreadableException;
import java.io.IOException;
import okio.Buffer;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/**
 * Parses server-sent events according to the <a
 * href="https://html.spec.whatwg.org/multipage/server-sent-events.html#parsing-an-event-stream">HTML standard</a>,
 * except that lines must end with LF or CRLF. The id and retry fields are ignored. An event that exceeds 32 MiB is
 * truncated, and an event that never ends fails the stream.
 *
 * <p>This class is not thread-safe.
 */
final class EventReader {
    private static final long MAX_EVENT_BYTES = 32 << 20;
    /** The stream fails if the reader has to skip more than this many bytes of one oversized event. */
    private static final long MAX_SKIPPED_BYTES = 4 * MAX_EVENT_BYTES;

    static final String TOO_LARGE_MESSAGE = "an event is larger than " + MAX_EVENT_BYTES + " bytes";

    private static final int SKIP_CHUNK_SIZE = 8 * 1024;
    private static final String DEFAULT_TYPE = "message";
    private static final int MAX_FIELD_NAME_LENGTH = "event".length();

    private final BufferedSource source;
    /** The bytes that have been received but not parsed yet. */
    private final Buffer buffer;

    private final Listener listener;
    /** The first data line of the current event. Most events have only one data line. */
    private byte @Nullable [] data;
    /** All data lines of the current event, if it has more than one. */
    private final Buffer dataLines = new Buffer();

    private String type = DEFAULT_TYPE;
    /** The number of bytes since the last blank line. */
    private long eventSize;

    private boolean truncated;

    /** Receives the parsed events on the reading thread. */
    interface Listener {
        /** Called whenever bytes arrive, even if they are only a comment or part of an event. */
        void onDataReceived();

        /**
         * Called for each complete event.
         *
         * @param truncated whether the data was truncated because the event was too large
         */
        void onEvent(String type, byte[] data, boolean truncated);

        /** Called when all received data has been parsed and the reader is about to block. */
        default void onCaughtUp() {}
    }

    EventReader(BufferedSource source, Listener listener) {
        this.source = source;
        this.buffer = source.getBuffer();
        this.listener = listener;
    }

    /** Reads events until the stream ends. An incomplete last event is dropped, as the standard requires. */
    void readAll() throws IOException {
        while (true) {
            long remainingBytes = MAX_EVENT_BYTES - eventSize;
            long lineEnd = findLineEnd(remainingBytes);
            if (lineEnd >= 0) {
                readLine(lineEnd);
            } else if (buffer.size() >= remainingBytes) {
                truncated = true;
                if (remainingBytes == 0 || skipOversizedEvent(remainingBytes)) {
                    dispatchEvent();
                }
            } else {
                return;
            }
        }
    }

    /**
     * Returns the index of the next LF, or -1 if there is none within {@code length} bytes or the stream ends first.
     */
    private long findLineEnd(long length) throws IOException {
        long searchOffset = 0;
        while (true) {
            long lineEnd = buffer.indexOf((byte) '\n', searchOffset, length);
            if (lineEnd >= 0 || buffer.size() >= length) {
                return lineEnd;
            }
            searchOffset = buffer.size();
            if (!fillBuffer()) {
                return -1;
            }
        }
    }

    /** Blocks until more data arrives. Returns false at the end of the stream. */
    private boolean fillBuffer() throws IOException {
        listener.onCaughtUp();
        boolean isEmpty = buffer.exhausted();
        if (isEmpty) {
            // Put a dummy byte into the empty buffer before reading. When a buffer is empty, okio allocates a new
            // segment for the next read.
            buffer.writeByte(0);
        }
        boolean hasData;
        try {
            hasData = source.request(buffer.size() + 1);
        } finally {
            if (isEmpty) {
                buffer.skip(1);
            }
        }
        if (hasData) {
            listener.onDataReceived();
        }
        return hasData;
    }

    /** Consumes one line, whose LF is at index {@code lineEnd}. */
    private void readLine(long lineEnd) throws IOException {
        boolean crlf = lineEnd > 0 && buffer.getByte(lineEnd - 1) == '\r';
        long length = crlf ? lineEnd - 1 : lineEnd;
        eventSize += lineEnd + 1;
        if (length > 0) {
            readField(length);
        }
        buffer.skip(crlf ? 2 : 1);
        if (length == 0) {
            dispatchEvent();
        }
    }

    /**
     * Parses the start of an oversized line and skips the rest of its event. Returns false if the stream ends first.
     */
    private boolean skipOversizedEvent(long prefixLength) throws IOException {
        readField(prefixLength);
        boolean inLine = true;
        for (long skippedBytes = 0; skippedBytes < MAX_SKIPPED_BYTES; ) {
            long length = findLineEnd(SKIP_CHUNK_SIZE);
            if (length < 0 && buffer.size() < SKIP_CHUNK_SIZE) {
                return false;
            }
            boolean blank = !inLine && (length == 0 || length == 1 && buffer.getByte(0) == '\r');
            inLine = length < 0;
            long chunkSize = inLine ? SKIP_CHUNK_SIZE : length + 1;
            buffer.skip(chunkSize);
            skippedBytes += chunkSize;
            if (blank) {
                return true;
            }
        }
        throw new UnreadableException("an event is larger than " + MAX_SKIPPED_BYTES + " bytes");
    }

    /** Parses a field from the next {@code length} bytes, which exclude the line ending. */
    private void readField(long length) throws IOException {
        long colon = buffer.indexOf((byte) ':', 0, Math.min(length, MAX_FIELD_NAME_LENGTH + 1));
        if (colon < 0 && length > MAX_FIELD_NAME_LENGTH) {
            buffer.skip(length);
            return;
        }
        String name = buffer.readUtf8(colon < 0 ? length : colon);
        long valueLength = colon < 0 ? 0 : length - colon - 1;
        if (colon >= 0) {
            buffer.skip(1);
        }
        if (valueLength > 0 && buffer.getByte(0) == ' ') {
            buffer.skip(1);
            valueLength--;
        }
        switch (name) {
            case "event" -> type = buffer.readUtf8(valueLength);
            case "data" -> readData(valueLength);
            default -> buffer.skip(valueLength);
        }
    }

    private void readData(long length) throws IOException {
        if (data == null) {
            data = buffer.readByteArray(length);
            return;
        }
        if (dataLines.exhausted()) {
            dataLines.write(data);
        }
        dataLines.writeByte('\n').write(buffer, length);
    }

    private void dispatchEvent() {
        byte[] content = dataLines.exhausted() ? data : dataLines.readByteArray();
        if (content != null) {
            listener.onEvent(type.isEmpty() ? DEFAULT_TYPE : type, content, truncated);
        }
        data = null;
        type = DEFAULT_TYPE;
        eventSize = 0;
        truncated = false;
    }
}
