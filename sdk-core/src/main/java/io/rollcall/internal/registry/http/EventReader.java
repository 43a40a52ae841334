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
    private static final long MAX_EVENT = 32 << 20;
    /** The stream fails if the reader has to skip more than this many bytes of one oversized event. */
    private static final long MAX_REST = 4 * MAX_EVENT;

    static final String TOO_LARGE = "an event is larger than " + MAX_EVENT + " bytes";

    private static final int SKIP_CHUNK = 8 * 1024;
    private static final String DEFAULT_TYPE = "message";
    private static final int LONGEST_FIELD = "event".length();

    private final BufferedSource source;
    /** The bytes that have been received but not parsed yet. */
    private final Buffer received;

    private final Events events;
    /** The first data line of the current event. Most events have only one data line. */
    private byte @Nullable [] data;
    /** All data lines of the current event, if it has more than one. */
    private final Buffer lines = new Buffer();

    private String type = DEFAULT_TYPE;
    /** The number of bytes since the last blank line. */
    private long size;
    /** Whether the current event was truncated. */
    private boolean cut;

    /** Receives the parsed events on the reading thread. */
    interface Events {
        /** Called whenever bytes arrive, even if they are only a comment or part of an event. */
        void dataReceived();

        /**
         * Called for each complete event.
         *
         * @param isCut whether the data was truncated because the event was too large
         */
        void event(String type, byte[] data, boolean isCut);

        /** Called when all received data has been parsed and the reader is about to block. */
        default void caughtUp() {}
    }

    EventReader(BufferedSource source, Events events) {
        this.source = source;
        this.received = source.getBuffer();
        this.events = events;
    }

    /** Reads events until the stream ends. An incomplete last event is dropped, as the standard requires. */
    void readAll() throws IOException {
        while (true) {
            long room = MAX_EVENT - size;
            long end = endOfLine(room);
            if (end >= 0) {
                line(end);
            } else if (received.size() >= room) {
                cut = true;
                if (room == 0 || skipRestOf(room)) {
                    dispatch();
                }
            } else {
                return;
            }
        }
    }

    /**
     * Returns the index of the next LF, or -1 if there is none within {@code length} bytes or the stream ends first.
     */
    private long endOfLine(long length) throws IOException {
        long searched = 0;
        while (true) {
            long end = received.indexOf((byte) '\n', searched, length);
            if (end >= 0 || received.size() >= length) {
                return end;
            }
            searched = received.size();
            if (!receive()) {
                return -1;
            }
        }
    }

    /** Blocks until more data arrives. Returns false at the end of the stream. */
    private boolean receive() throws IOException {
        events.caughtUp();
        boolean isEmpty = received.exhausted();
        if (isEmpty) {
            // Put a dummy byte into the empty buffer before reading. When a buffer is empty, okio allocates a new
            // segment for the next read.
            received.writeByte(0);
        }
        boolean more;
        try {
            more = source.request(received.size() + 1);
        } finally {
            if (isEmpty) {
                received.skip(1);
            }
        }
        if (more) {
            events.dataReceived();
        }
        return more;
    }

    /** Consumes one line, whose LF is at index {@code end}. */
    private void line(long end) throws IOException {
        boolean crlf = end > 0 && received.getByte(end - 1) == '\r';
        long length = crlf ? end - 1 : end;
        size += end + 1;
        if (length > 0) {
            field(length);
        }
        received.skip(crlf ? 2 : 1);
        if (length == 0) {
            dispatch();
        }
    }

    /**
     * Parses the start of an oversized line and skips the rest of its event. Returns false if the stream ends first.
     */
    private boolean skipRestOf(long begin) throws IOException {
        field(begin);
        boolean inLine = true;
        for (long skipped = 0; skipped < MAX_REST; ) {
            long length = endOfLine(SKIP_CHUNK);
            if (length < 0 && received.size() < SKIP_CHUNK) {
                return false;
            }
            boolean blank = !inLine && (length == 0 || length == 1 && received.getByte(0) == '\r');
            inLine = length < 0;
            long part = inLine ? SKIP_CHUNK : length + 1;
            received.skip(part);
            skipped += part;
            if (blank) {
                return true;
            }
        }
        throw new UnreadableException("an event is larger than " + MAX_REST + " bytes");
    }

    /** Parses a field from the next {@code length} bytes, which exclude the line ending. */
    private void field(long length) throws IOException {
        long colon = received.indexOf((byte) ':', 0, Math.min(length, LONGEST_FIELD + 1));
        if (colon < 0 && length > LONGEST_FIELD) {
            received.skip(length);
            return;
        }
        String name = received.readUtf8(colon < 0 ? length : colon);
        long rest = colon < 0 ? 0 : length - colon - 1;
        if (colon >= 0) {
            received.skip(1);
        }
        if (rest > 0 && received.getByte(0) == ' ') {
            received.skip(1);
            rest--;
        }
        switch (name) {
            case "event" -> type = received.readUtf8(rest);
            case "data" -> data(rest);
            default -> received.skip(rest);
        }
    }

    private void data(long length) throws IOException {
        if (data == null) {
            data = received.readByteArray(length);
            return;
        }
        if (lines.exhausted()) {
            lines.write(data);
        }
        lines.writeByte('\n').write(received, length);
    }

    private void dispatch() {
        byte[] content = lines.exhausted() ? data : lines.readByteArray();
        if (content != null) {
            events.event(type.isEmpty() ? DEFAULT_TYPE : type, content, cut);
        }
        data = null;
        type = DEFAULT_TYPE;
        size = 0;
        cut = false;
    }
}
