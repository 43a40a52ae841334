package io.rollcall.gossip;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/**
 * LZW compression that is compatible with Go's {@code compress/lzw}, using 8-bit literals and LSB-first order. Codes
 * grow from 9 to 12 bits. Code 256 clears the table, and code 257 ends the data.
 */
final class Lzw {
    private static final int CLEAR = 256;
    private static final int END = 257;
    private static final int MAX_WIDTH = 12;
    private static final int MAX_CODE = (1 << MAX_WIDTH) - 1;
    /** The index mask of the hash table, which has four slots per code. */
    private static final int SLOT_MASK = (4 << MAX_WIDTH) - 1;

    private Lzw() {}

    static byte[] compress(byte[] data) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(data.length / 2);
        int[] codes = new int[SLOT_MASK + 1]; // Each slot holds a key (prefix code, next byte) and its code.
        long bits = 0;
        int pendingBits = 0;
        int width = 9;
        int lastCode = END;
        int prefix = -1;
        for (int i = 0; i <= data.length; i++) {
            int nextByte = i < data.length ? data[i] & 0xff : END;
            int key = nextByte == END ? -1 : prefix << 8 | nextByte;
            int slot = (key ^ key >> MAX_WIDTH) & SLOT_MASK;
            while (codes[slot] != 0 && codes[slot] >>> MAX_WIDTH != key) {
                slot = (slot + 1) & SLOT_MASK;
            }
            if (codes[slot] != 0) {
                prefix = codes[slot] & MAX_CODE;
                continue;
            }
            if (prefix >= 0) {
                bits |= (long) prefix << pendingBits;
                pendingBits += width;
                lastCode++;
                width += lastCode == 1 << width ? 1 : 0;
                if (lastCode == MAX_CODE) {
                    bits |= (long) CLEAR << pendingBits;
                    pendingBits += width;
                    Arrays.fill(codes, 0);
                    width = 9;
                    lastCode = END;
                } else {
                    codes[slot] = key << MAX_WIDTH | lastCode;
                }
            }
            if (nextByte == END) {
                bits |= (long) END << pendingBits;
                pendingBits += width + 7; // Pad the last byte.
            }
            for (; pendingBits >= 8; pendingBits -= 8) {
                out.write((int) bits);
                bits >>>= 8;
            }
            prefix = nextByte;
        }
        return out.toByteArray();
    }

    /**
     * Decompresses data.
     *
     * @throws IllegalArgumentException if the data is corrupt or expands to more than {@code maxLength} bytes
     */
    static byte[] decompress(byte[] data, int maxLength) {
        // Each code refers to bytes that are already in the output, so the table stores only an offset and a length.
        int[] offsets = new int[1 << MAX_WIDTH];
        int[] lengths = new int[1 << MAX_WIDTH];
        byte[] out = new byte[Math.min(maxLength, 3 * data.length)];
        int size = 0;
        int bits = 0;
        int availableBits = 0;
        int width = 9;
        int lastCode = END;
        int previousLength = 0;
        for (int i = 0; ; ) {
            for (; availableBits < width; availableBits += 8) {
                if (i == data.length) {
                    throw new IllegalArgumentException("lzw: missing end code");
                }
                bits |= (data[i++] & 0xff) << availableBits;
            }
            int code = bits & ((1 << width) - 1);
            bits >>>= width;
            availableBits -= width;
            if (code == END) {
                return Arrays.copyOf(out, size);
            }
            if (code == CLEAR) {
                width = 9;
                lastCode = END;
                previousLength = 0;
                continue;
            }
            if (previousLength > 0 && lastCode < MAX_CODE) {
                lastCode++;
                offsets[lastCode] = size - previousLength;
                lengths[lastCode] = previousLength + 1; // Include the first byte of the next sequence.
                width += lastCode + 1 == 1 << width && width < MAX_WIDTH ? 1 : 0;
            }
            if (code > lastCode) {
                throw new IllegalArgumentException("lzw: code " + code + " after " + lastCode);
            }
            previousLength = code < CLEAR ? 1 : lengths[code];
            if (size + previousLength > maxLength) {
                throw new IllegalArgumentException("lzw: longer than " + maxLength + " bytes");
            }
            if (size + previousLength > out.length) {
                out = Arrays.copyOf(out, Math.min(maxLength, 2 * (size + previousLength)));
            }
            for (int source = offsets[code], end = size + previousLength; size < end; size++) {
                out[size] = code < CLEAR ? (byte) code : out[source++];
            }
        }
    }
}
