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
    private int position;

    ByteReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    private ByteReader(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        this.position = start;
        this.end = end;
    }

    boolean hasMore() {
        return position < end;
    }

    /** Returns the current offset in the array. */
    int position() {
        return position;
    }

    int readByte() throws ModuleException {
        if (position >= end) {
            throw new ModuleException("module: ends too early at byte " + position + ". Next: copy the whole file");
        }
        return bytes[position++] & 0xff;
    }

    /** Reads an unsigned LEB128 number of up to 32 bits. */
    long readNumber() throws ModuleException {
        long value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            int nextByte = readByte();
            value |= (long) (nextByte & 0x7f) << shift;
            if (nextByte < 0x80) {
                return value;
            }
        }
        throw new ModuleException(
                "module: a number of more than 5 bytes at byte " + position + " (expected: WebAssembly)");
    }

    /** Reads a length or an entry count, which must not exceed the number of remaining bytes. */
    int readLength() throws ModuleException {
        int start = position;
        long length = readNumber();
        if (length > end - position) {
            throw new ModuleException("module: a length of " + length + " at byte " + start + " (expected: at most "
                    + (end - position) + ", as many bytes as follow)");
        }
        return (int) length;
    }

    /** Returns a reader for the next {@code length} bytes, and advances this reader past them. */
    ByteReader readSlice(int length) {
        position += length;
        return new ByteReader(bytes, position - length, position);
    }

    /** Skips a length-prefixed byte sequence. */
    void skipBytes() throws ModuleException {
        readSlice(readLength());
    }

    /** Skips a LEB128 number of any size. */
    void skipNumber() throws ModuleException {
        while (readByte() >= 0x80) {
            // The last byte of a number has no continuation bit.
        }
    }

    String readString() throws ModuleException {
        int length = readLength();
        position += length;
        return new String(bytes, position - length, length, StandardCharsets.UTF_8);
    }

    byte[] readRemaining() {
        byte[] remainingBytes = Arrays.copyOfRange(bytes, position, end);
        position = end;
        return remainingBytes;
    }
}
