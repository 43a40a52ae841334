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
    private static final Pattern SIZE_LINE = Pattern.compile("0*([0-9A-Fa-f]+)([ \t]*(?:;" + TEXT + ")?)");
    private static final Pattern TRAILER_LINE = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+:" + TEXT);

    private final long maxSize;
    private final StringBuilder line = new StringBuilder();
    private Part expectedPart = Part.SIZE;
    private long remainingBytes;
    private int overheadBytes;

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
        BrokenChunkException(String element) {
            super("chunk: broken " + element);
        }
    }

    /** Decodes until the input is empty, the output is full, or the body is complete. */
    void decode(ByteBuffer input, ByteBuffer output) throws IOException {
        while (!isDone() && input.hasRemaining()) {
            if (expectedPart != Part.DATA) {
                read(input.get());
            } else if (output.hasRemaining()) {
                copy(input, output);
            } else {
                return;
            }
        }
    }

    /** Returns whether the whole body has been decoded. */
    boolean isDone() {
        return expectedPart == Part.NOTHING;
    }

    private void copy(ByteBuffer input, ByteBuffer output) {
        int length = (int) Math.min(remainingBytes, Math.min(input.remaining(), output.remaining()));
        output.put(input.slice().limit(length));
        input.position(input.position() + length);
        remainingBytes -= length;
        if (remainingBytes == 0) {
            expectedPart = Part.END_OF_DATA;
        }
    }

    private void read(byte nextByte) throws IOException {
        line.append((char) (nextByte & 0xff));
        if (line.length() + overheadBytes > MAX_OVERHEAD) {
            throw new BrokenChunkException("extensions and trailers");
        }
        int end = line.length() - 2;
        if (end >= 0 && line.charAt(end) == '\r' && nextByte == '\n') {
            String text = line.substring(0, end);
            line.setLength(0);
            expectedPart = parseLine(text);
        }
    }

    private Part parseLine(String text) throws IOException {
        if (expectedPart == Part.SIZE) {
            return parseSizeLine(text);
        }
        if (text.isEmpty()) {
            return expectedPart == Part.TRAILER ? Part.NOTHING : Part.SIZE;
        }
        if (expectedPart != Part.TRAILER || !TRAILER_LINE.matcher(text).matches()) {
            throw new BrokenChunkException(expectedPart == Part.TRAILER ? "trailer" : "end of data");
        }
        overheadBytes += text.length();
        return Part.TRAILER;
    }

    private Part parseSizeLine(String text) throws IOException {
        Matcher size = SIZE_LINE.matcher(text);
        if (!size.matches()) {
            throw new BrokenChunkException("size");
        }
        overheadBytes += size.group(2).length();
        String digits = size.group(1);
        remainingBytes = digits.length() > MAX_DIGITS ? Long.MAX_VALUE : Long.parseLong(digits, 16);
        if (remainingBytes > maxSize) {
            throw new BodyTooLargeException();
        }
        return remainingBytes == 0 ? Part.TRAILER : Part.DATA;
    }
}
