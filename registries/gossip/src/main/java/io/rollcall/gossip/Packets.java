package io.rollcall.gossip;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/**
 * Encodes and decodes UDP packets. A packet has up to four nested layers: encryption (outermost), CRC, compression, and
 * a compound message that bundles several messages. Each layer is optional and occurs at most once.
 *
 * <p>This class is thread-safe, except that only one thread may read.
 */
record Packets(Keyring keys) {
    /** The maximum packet size that memberlist sends, in bytes. */
    static final int MAX_LENGTH = 1_400;
    /**
     * The header size of a compound message in bytes. Each bundled message adds {@link #MESSAGE_HEADER_BYTES} bytes.
     */
    static final int COMPOUND_HEADER_BYTES = 2;

    static final int MESSAGE_HEADER_BYTES = 2;

    private static final int COMPOUND = 7;
    static final int COMPRESSED = 9;
    private static final int HAS_CRC = 12;
    private static final int MAX_MESSAGES = 255;
    private static final int MAX_DECOMPRESSED_BYTES = 1 << 16;
    private static final byte[] NO_DATA = new byte[0];

    /**
     * Returns the number of bytes that are available for messages, including a {@link #MESSAGE_HEADER_BYTES} per
     * message.
     */
    int capacity() {
        return MAX_LENGTH - COMPOUND_HEADER_BYTES - (keys.isEmpty() ? 0 : Keyring.OVERHEAD);
    }

    /**
     * Builds a packet.
     *
     * @param messages one or more encoded messages
     */
    byte[] write(List<byte[]> messages) {
        byte[] packet = messages.size() == 1 ? messages.get(0) : encodeCompound(messages);
        return keys.isEmpty() ? packet : keys.encrypt(packet, NO_DATA);
    }

    private static byte[] encodeCompound(List<byte[]> messages) {
        int length = messages.stream().mapToInt(message -> message.length).sum();
        ByteBuffer out = ByteBuffer.allocate(COMPOUND_HEADER_BYTES + MESSAGE_HEADER_BYTES * messages.size() + length);
        out.put((byte) COMPOUND).put((byte) messages.size());
        messages.forEach(message -> out.putShort((short) message.length));
        messages.forEach(out::put);
        return out.array();
    }

    /**
     * Splits an untrusted packet into its messages, without validating the messages.
     *
     * @throws IllegalArgumentException if the packet is corrupt or is not encrypted with one of the keys
     * @throws BufferUnderflowException if the packet is truncated
     */
    List<ByteBuffer> read(byte[] packet) {
        ByteBuffer in = ByteBuffer.wrap(keys.isEmpty() ? packet : keys.decrypt(packet, NO_DATA));
        if (peek(in) == HAS_CRC) {
            in.get();
            int expected = in.getInt();
            CRC32 actual = new CRC32();
            actual.update(in.duplicate());
            if ((int) actual.getValue() != expected) {
                throw new IllegalArgumentException("packet: damaged");
            }
        }
        if (peek(in) == COMPRESSED) {
            in = ByteBuffer.wrap(decompress(in, MAX_DECOMPRESSED_BYTES));
        }
        if (peek(in) != COMPOUND) {
            return List.of(in);
        }
        in.get();
        int count = in.get() & 0xff;
        int[] lengths = new int[count];
        for (int i = 0; i < count; i++) {
            lengths[i] = in.getShort() & 0xffff;
        }
        List<ByteBuffer> messages = new ArrayList<>();
        for (int length : lengths) {
            if (length > in.remaining()) {
                throw new BufferUnderflowException();
            }
            messages.add(in.slice(in.position(), length));
            in.position(in.position() + length);
        }
        return messages;
    }

    /** Returns the next byte without consuming it. */
    static int peek(ByteBuffer in) {
        return in.duplicate().get();
    }

    /** Reads and decompresses a compressed message. */
    static byte[] decompress(ByteBuffer in, int maxLength) {
        in.get();
        return Lzw.decompress(Struct.read(in).bytes("Buf", maxLength), maxLength);
    }

    static boolean isFull(List<byte[]> messages) {
        return messages.size() == MAX_MESSAGES;
    }
}
