package io.rollcall.wasm;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads the WebAssembly binary format, and checks each declared length against the remaining bytes. This class is not
 * thread-safe.
 */
final class ByteReader {
    private final byte[] bytes;
    private final int end;
    private int at;

    ByteReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    private ByteReader(byte[] bytes, int from, int end) {
        this.bytes = bytes;
        this.at = from;
        this.end = end;
    }

    boolean hasMore() {
        return at < end;
    }

    /** Returns the current offset in the array. */
    int position() {
        return at;
    }

    int next() throws ModuleException {
        if (at >= end) {
            throw new ModuleException("module: ends too early at byte " + at + ". Next: copy the whole file");
        }
        return bytes[at++] & 0xff;
    }

    /** Reads an unsigned LEB128 number of up to 32 bits. */
    long number() throws ModuleException {
        long value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            int part = next();
            value |= (long) (part & 0x7f) << shift;
            if (part < 0x80) {
                return value;
            }
        }
        throw new ModuleException("module: a number of more than 5 bytes at byte " + at + " (expected: WebAssembly)");
    }

    /** Reads a length or an entry count, which must not exceed the number of remaining bytes. */
    int length() throws ModuleException {
        int from = at;
        long length = number();
        if (length > end - at) {
            throw new ModuleException("module: a length of " + length + " at byte " + from + " (expected: at most "
                    + (end - at) + ", as many bytes as follow)");
        }
        return (int) length;
    }

    /** Returns a reader for the next {@code length} bytes, and advances this reader past them. */
    ByteReader part(int length) {
        at += length;
        return new ByteReader(bytes, at - length, at);
    }

    /** Skips a length-prefixed byte sequence. */
    void skipBytes() throws ModuleException {
        part(length());
    }

    /** Skips a LEB128 number of any size. */
    void skipNumber() throws ModuleException {
        while (next() >= 0x80) {
            // The last byte of a number has no continuation bit.
        }
    }

    String text() throws ModuleException {
        int length = length();
        at += length;
        return new String(bytes, at - length, length, StandardCharsets.UTF_8);
    }

    byte[] rest() {
        byte[] rest = Arrays.copyOfRange(bytes, at, end);
        at = end;
        return rest;
    }
}
