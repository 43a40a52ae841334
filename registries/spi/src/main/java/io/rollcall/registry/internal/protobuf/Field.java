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
    private static final int NUMBER = 0;

    private static final int EIGHT_BYTES = 1;
    private static final int BYTES = 2;
    private static final int FOUR_BYTES = 5;

    /**
     * Reads the next field from {@code message}.
     *
     * @throws IOException if the message has no more fields or is malformed
     */
    public static Field next(Buffer message) throws IOException {
        long tag = readNumber(message);
        Buffer content = new Buffer();
        switch ((int) tag & 7) {
            case NUMBER -> readNumber(message);
            case EIGHT_BYTES -> message.readFully(content, Long.BYTES);
            case BYTES -> message.readFully(content, Math.max(0, readNumber(message)));
            case FOUR_BYTES -> message.skip(Integer.BYTES);
            default -> throw new UnreadableException("a protobuf message has a field with an unknown wire type");
        }
        return new Field((int) (tag >>> 3), content);
    }

    /**
     * Parses this field as a nested message, and returns the content of field number {@code wanted}. Returns an empty
     * buffer if that field is absent.
     */
    public Buffer part(int wanted) throws IOException {
        Buffer found = new Buffer();
        Buffer rest = content.clone();
        while (!rest.exhausted()) {
            Field field = next(rest);
            found = field.number == wanted ? field.content : found;
        }
        return found;
    }

    /** Decodes {@code content} as a {@code double}. Returns 0 if the content is not 8 bytes long. */
    public static double real(Buffer content) throws IOException {
        return content.size() == Long.BYTES ? Double.longBitsToDouble(content.readLongLe()) : 0;
    }

    private static long readNumber(Buffer from) throws IOException {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            from.require(1);
            byte part = from.readByte();
            number |= (long) (part & 0x7f) << shift;
            if (part >= 0) {
                return number;
            }
        }
        throw new UnreadableException("a protobuf message has a malformed varint");
    }
}
