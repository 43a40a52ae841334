package io.rollcall.mock.internal.push;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/**
 * Builds a gzip stream (RFC 1952) from parts that are compressed independently. An event is therefore compressed only
 * once, and all subscribers receive the same bytes. Each subscriber needs only its own checksum, whereas a compressor
 * per subscriber would need 256 KiB. Not thread-safe.
 */
final class SharedGzip {
    private static final byte[] HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, (byte) 0xff};
    private static final byte[] EMPTY_LAST_BLOCK = {3, 0};
    /** The header size of an uncompressed block: the block type, the length and the inverted length. */
    private static final int STORED_HEADER_BYTES = 1 + 2 * Short.BYTES;

    private static final int TRAILER_BYTES = 2 * Integer.BYTES;

    private final CRC32 checksum = new CRC32();
    private int length;

    /** Returns the gzip header followed by an uncompressed first part. */
    byte[] encodeFirstPart(byte[] data) {
        return concat(HEADER, encodeStoredBlock(data));
    }

    /** Encodes a short part as an uncompressed block. */
    byte[] encodeStoredBlock(byte[] data) {
        recordSent(data);
        return ByteBuffer.allocate(STORED_HEADER_BYTES + data.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) 0)
                .putShort((short) data.length)
                .putShort((short) ~data.length)
                .put(data)
                .array();
    }

    /** Compresses one part independently, so that any number of gzip streams can reuse the result. */
    static byte[] compressPart(byte[] data) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(buffer, deflater, true)) {
            out.write(data);
            out.flush();
            return buffer.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
    }

    /** Adds the uncompressed bytes of a sent part to the checksum and length. */
    void recordSent(byte[] data) {
        length += data.length;
        checksum.update(data);
    }

    /** Returns an uncompressed final part followed by the gzip trailer. */
    byte[] encodeLastPart(byte[] data) {
        byte[] part = encodeStoredBlock(data);
        byte[] trailer = ByteBuffer.allocate(EMPTY_LAST_BLOCK.length + TRAILER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(EMPTY_LAST_BLOCK)
                .putInt((int) checksum.getValue())
                .putInt(length)
                .array();
        return concat(part, trailer);
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }
}
