package io.rollcall.mock.internal.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes a chunked body (RFC 9112, section 7.1). The decoder is strict, because lenient parsers can disagree about
 * where a request ends. Chunk sizes must be hexadecimal, and lines must end with CRLF. Extensions and trailers are
 * validated and discarded. Not thread-safe.
 */
final class ChunkDecoder {
    /** The maximum total size of chunk extensions and trailers per body, in bytes. */
    private static final int MAX_OVERHEAD = 4 * 1024;

    private static final int MAX_DIGITS = 15;
    private static final String TEXT = "[^\\x00-\\x08\\x0A-\\x1F\\x7F]*";
    private static final Pattern SIZE = Pattern.compile("0*([0-9A-Fa-f]+)([ \t]*(?:;" + TEXT + ")?)");
    private static final Pattern TRAILER = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+:" + TEXT);

    private final long maxSize;
    private final StringBuilder line = new StringBuilder();
    private Part part = Part.SIZE;
    private long remaining;
    private int overhead;

    /** @param maxSize the maximum chunk size, in bytes */
    ChunkDecoder(long maxSize) {
        this.maxSize = maxSize;
    }

    /** The element that the decoder expects next. */
    private enum Part {
        SIZE,
        DATA,
        END_OF_DATA,
        TRAILER,
        NOTHING
    }

    static final class BrokenChunkException extends IOException {
        BrokenChunkException(String what) {
            super("chunk: broken " + what);
        }
    }

    /** Decodes until the input is empty, the output is full, or the body is complete. */
    void decode(ByteBuffer from, ByteBuffer to) throws IOException {
        while (!isDone() && from.hasRemaining()) {
            if (part != Part.DATA) {
                read(from.get());
            } else if (to.hasRemaining()) {
                copy(from, to);
            } else {
                return;
            }
        }
    }

    /** Returns whether the whole body has been decoded. */
    boolean isDone() {
        return part == Part.NOTHING;
    }

    private void copy(ByteBuffer from, ByteBuffer to) {
        int length = (int) Math.min(remaining, Math.min(from.remaining(), to.remaining()));
        to.put(from.slice().limit(length));
        from.position(from.position() + length);
        remaining -= length;
        if (remaining == 0) {
            part = Part.END_OF_DATA;
        }
    }

    private void read(byte next) throws IOException {
        line.append((char) (next & 0xff));
        if (line.length() + overhead > MAX_OVERHEAD) {
            throw new BrokenChunkException("extensions and trailers");
        }
        int end = line.length() - 2;
        if (end >= 0 && line.charAt(end) == '\r' && next == '\n') {
            String text = line.substring(0, end);
            line.setLength(0);
            part = after(text);
        }
    }

    private Part after(String text) throws IOException {
        if (part == Part.SIZE) {
            return afterSize(text);
        }
        if (text.isEmpty()) {
            return part == Part.TRAILER ? Part.NOTHING : Part.SIZE;
        }
        if (part != Part.TRAILER || !TRAILER.matcher(text).matches()) {
            throw new BrokenChunkException(part == Part.TRAILER ? "trailer" : "end of data");
        }
        overhead += text.length();
        return Part.TRAILER;
    }

    private Part afterSize(String text) throws IOException {
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            throw new BrokenChunkException("size");
        }
        overhead += size.group(2).length();
        String digits = size.group(1);
        remaining = digits.length() > MAX_DIGITS ? Long.MAX_VALUE : Long.parseLong(digits, 16);
        if (remaining > maxSize) {
            throw new BodyTooLargeException();
        }
        return remaining == 0 ? Part.TRAILER : Part.DATA;
    }
}
