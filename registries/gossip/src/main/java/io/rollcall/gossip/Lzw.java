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
    private static final int LAST_PLACE = (4 << MAX_WIDTH) - 1;

    private Lzw() {}

    static byte[] compress(byte[] data) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(data.length / 2);
        int[] codes = new int[LAST_PLACE + 1]; // Each slot holds a key (prefix code, next byte) and its code.
        long bits = 0;
        int pending = 0;
        int width = 9;
        int last = END;
        int prefix = -1;
        for (int i = 0; i <= data.length; i++) {
            int next = i < data.length ? data[i] & 0xff : END;
            int key = next == END ? -1 : prefix << 8 | next;
            int place = (key ^ key >> MAX_WIDTH) & LAST_PLACE;
            while (codes[place] != 0 && codes[place] >>> MAX_WIDTH != key) {
                place = (place + 1) & LAST_PLACE;
            }
            if (codes[place] != 0) {
                prefix = codes[place] & MAX_CODE;
                continue;
            }
            if (prefix >= 0) {
                bits |= (long) prefix << pending;
                pending += width;
                last++;
                width += last == 1 << width ? 1 : 0;
                if (last == MAX_CODE) {
                    bits |= (long) CLEAR << pending;
                    pending += width;
                    Arrays.fill(codes, 0);
                    width = 9;
                    last = END;
                } else {
                    codes[place] = key << MAX_WIDTH | last;
                }
            }
            if (next == END) {
                bits |= (long) END << pending;
                pending += width + 7; // Pad the last byte.
            }
            for (; pending >= 8; pending -= 8) {
                out.write((int) bits);
                bits >>>= 8;
            }
            prefix = next;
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
        int[] begins = new int[1 << MAX_WIDTH];
        int[] lengths = new int[1 << MAX_WIDTH];
        byte[] out = new byte[Math.min(maxLength, 3 * data.length)];
        int size = 0;
        int bits = 0;
        int available = 0;
        int width = 9;
        int last = END;
        int previous = 0;
        for (int i = 0; ; ) {
            for (; available < width; available += 8) {
                if (i == data.length) {
                    throw new IllegalArgumentException("lzw: missing end code");
                }
                bits |= (data[i++] & 0xff) << available;
            }
            int code = bits & ((1 << width) - 1);
            bits >>>= width;
            available -= width;
            if (code == END) {
                return Arrays.copyOf(out, size);
            }
            if (code == CLEAR) {
                width = 9;
                last = END;
                previous = 0;
                continue;
            }
            if (previous > 0 && last < MAX_CODE) {
                last++;
                begins[last] = size - previous;
                lengths[last] = previous + 1; // Include the first byte of the next sequence.
                width += last + 1 == 1 << width && width < MAX_WIDTH ? 1 : 0;
            }
            if (code > last) {
                throw new IllegalArgumentException("lzw: code " + code + " after " + last);
            }
            previous = code < CLEAR ? 1 : lengths[code];
            if (size + previous > maxLength) {
                throw new IllegalArgumentException("lzw: longer than " + maxLength + " bytes");
            }
            if (size + previous > out.length) {
                out = Arrays.copyOf(out, Math.min(maxLength, 2 * (size + previous)));
            }
            for (int from = begins[code], end = size + previous; size < end; size++) {
                out[size] = code < CLEAR ? (byte) code : out[from++];
            }
        }
    }
}
