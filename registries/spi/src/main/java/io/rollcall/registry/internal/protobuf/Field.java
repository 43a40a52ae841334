package io.rollcall.registry.internal.protobuf;

import io.rollcall.registry.internal.json.UnreadableException;
import java.io.IOException;
import okio.Buffer;

/**
 * A field of a Protocol Buffers message.
 *
 * @param content the bytes of a string, a nested message or a {@code double}. The buffer is empty for other numeric
 *     types
 * @see <a href="https://protobuf.dev/programming-guides/encoding/">Encoding</a>
 */
public record Field(int number, Buffer content) {
    /** The wire type of a varint. The following constants are the other wire types. */
    private static final int VARINT = 0;

    private static final int FIXED64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED32 = 5;

    /**
     * Reads the next field from {@code message}.
     *
     * @throws IOException if the message has no more fields or is malformed
     */
    public static Field next(Buffer message) throws IOException {
        long tag = readVarint(message);
        Buffer content = new Buffer();
        switch ((int) tag & 7) {
            case VARINT -> readVarint(message);
            case FIXED64 -> message.readFully(content, Long.BYTES);
            case LENGTH_DELIMITED -> message.readFully(content, Math.max(0, readVarint(message)));
            case FIXED32 -> message.skip(Integer.BYTES);
            default -> throw new UnreadableException("a protobuf message has a field with an unknown wire type");
        }
        return new Field((int) (tag >>> 3), content);
    }

    /**
     * Parses this field as a nested message, and returns the content of field number {@code fieldNumber}. Returns an
     * empty buffer if that field is absent.
     */
    public Buffer nestedField(int fieldNumber) throws IOException {
        Buffer result = new Buffer();
        Buffer message = content.clone();
        while (!message.exhausted()) {
            Field field = next(message);
            result = field.number == fieldNumber ? field.content : result;
        }
        return result;
    }

    /** Decodes {@code content} as a {@code double}. Returns 0 if the content is not 8 bytes long. */
    public static double readDouble(Buffer content) throws IOException {
        return content.size() == Long.BYTES ? Double.longBitsToDouble(content.readLongLe()) : 0;
    }

    private static long readVarint(Buffer source) throws IOException {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            source.require(1);
            byte nextByte = source.readByte();
            number |= (long) (nextByte & 0x7f) << shift;
            if (nextByte >= 0) {
                return number;
            }
        }
        throw new UnreadableException("a protobuf message has a malformed varint");
    }
}
