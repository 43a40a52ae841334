package io.rollcall.registry.internal.json;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import okio.BufferedSource;

/**
 * Reads external content with size limits, and sanitizes external strings for use in messages. This class is
 * thread-safe.
 */
public final class Untrusted {
    /** The maximum size of a response body, in bytes. */
    public static final int MAX_BODY = 32 << 20;

    private static final int MAX_LINE_LENGTH = 300;

    private Untrusted() {}

    /**
     * Reads {@code content} to the end.
     *
     * @throws UnreadableException if the content is larger than {@code max} bytes
     */
    public static byte[] bytes(InputStream content, int max) throws IOException {
        byte[] bytes = content.readNBytes(max);
        if (bytes.length == max && content.read() >= 0) {
            throw new UnreadableException("the body is larger than " + max + " bytes");
        }
        return bytes;
    }

    /**
     * Reads the next line from a long-lived stream, and returns the line without its line feed.
     *
     * @throws UnreadableException if the line is longer than {@link #MAX_BODY}
     * @throws java.io.EOFException if the stream ends in the middle of the line
     */
    public static byte[] nextLine(BufferedSource stream) throws IOException {
        long length = stream.indexOf((byte) '\n', 0, MAX_BODY);
        if (length < 0) {
            if (stream.request(MAX_BODY)) {
                throw new UnreadableException("a line is longer than " + MAX_BODY + " bytes");
            }
            throw new EOFException("the stream ended");
        }
        byte[] line = stream.readByteArray(length);
        stream.skip(1);
        return line;
    }

    /**
     * Returns {@code text} as a single line that is safe to log. Control and formatting characters are replaced with
     * spaces, and the result is truncated after 300 characters.
     */
    public static String line(String text) {
        String line = text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]+", " ").strip();
        return line.length() <= MAX_LINE_LENGTH ? line : line.substring(0, MAX_LINE_LENGTH) + "…";
    }
}
