package io.rollcall.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The subset of MessagePack that memberlist and Serf use. Both libraries use the old MessagePack specification, in
 * which strings and byte arrays are the same type.
 *
 * <p>A decoded value is a {@code Long}, {@code Boolean}, {@code byte[]}, {@code List}, {@code Map} with string keys, or
 * null. The input is untrusted, so the number of values and the nesting depth are limited. Declared lengths are checked
 * against the input before memory is allocated.
 */
final class MsgPack {
    private static final int MAX_DEPTH = 8;

    private final ByteBuffer in;
    private int remainingValues;

    private MsgPack(ByteBuffer in, int maxValues) {
        this.in = in;
        this.remainingValues = maxValues;
    }

    /**
     * Reads one value and advances {@code in} past it.
     *
     * @throws BufferUnderflowException if the value is truncated
     * @throws IllegalArgumentException if the value is malformed or contains more than {@code maxValues} values
     */
    static @Nullable Object read(ByteBuffer in, int maxValues) {
        return new MsgPack(in, maxValues).readValue(0);
    }

    private @Nullable Object readValue(int depth) {
        if (--remainingValues < 0 || depth > MAX_DEPTH) {
            throw new IllegalArgumentException("msgpack: too many values, or too deep");
        }
        int type = in.get() & 0xff;
        if (type < 0x80 || type >= 0xe0) {
            return (long) (byte) type;
        } else if (type < 0x90) {
            return readMap(type & 0x0f, depth);
        } else if (type < 0xa0) {
            return readList(type & 0x0f, depth);
        } else if (type < 0xc0) {
            return readBytes(type & 0x1f);
        }
        return switch (type) {
            case 0xc0 -> null;
            case 0xc2 -> false;
            case 0xc3 -> true;
            case 0xc4, 0xd9 -> readBytes(in.get() & 0xff);
            case 0xc5, 0xda -> readBytes(in.getShort() & 0xffff);
            case 0xc6, 0xdb -> readBytes(in.getInt());
            case 0xca -> (long) in.getFloat();
            case 0xcb -> (long) in.getDouble();
            case 0xcc -> in.get() & 0xffL;
            case 0xcd -> in.getShort() & 0xffffL;
            case 0xce -> in.getInt() & 0xffff_ffffL;
            case 0xcf, 0xd3 -> in.getLong();
            case 0xd0 -> (long) in.get();
            case 0xd1 -> (long) in.getShort();
            case 0xd2 -> (long) in.getInt();
            case 0xdc -> readList(in.getShort() & 0xffff, depth);
            case 0xdd -> readList(in.getInt(), depth);
            case 0xde -> readMap(in.getShort() & 0xffff, depth);
            case 0xdf -> readMap(in.getInt(), depth);
            default -> throw new IllegalArgumentException("msgpack: unknown type " + type);
        };
    }

    /**
     * Checks that the remaining input is long enough for {@code count} elements, assuming at least one byte per
     * element.
     */
    private int requireAvailable(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("msgpack: longer than 2 GB");
        }
        if (count > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return count;
    }

    private byte[] readBytes(int length) {
        byte[] bytes = new byte[requireAvailable(length)];
        in.get(bytes);
        return bytes;
    }

    private List<@Nullable Object> readList(int size, int depth) {
        List<@Nullable Object> list = new ArrayList<>();
        for (int i = requireAvailable(size); i > 0; i--) {
            list.add(readValue(depth + 1));
        }
        return list;
    }

    private Map<String, @Nullable Object> readMap(int size, int depth) {
        Map<String, @Nullable Object> map = new HashMap<>();
        for (int i = requireAvailable(size); i > 0; i--) {
            if (!(readValue(depth + 1) instanceof byte[] key)) {
                throw new IllegalArgumentException("msgpack: a map key is not a string");
            }
            map.put(new String(key, UTF_8), readValue(depth + 1));
        }
        return map;
    }

    /** Encodes numbers, booleans, strings, byte arrays, collections and maps, which may be nested. */
    static byte[] write(@Nullable Object value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        write(value, out);
        return out.toByteArray();
    }

    private static void write(@Nullable Object value, ByteArrayOutputStream out) {
        if (value == null) {
            out.write(0xc0);
        } else if (value instanceof Boolean flag) {
            out.write(flag ? 0xc3 : 0xc2);
        } else if (value instanceof Number number) {
            writeNumber(number.longValue(), out);
        } else if (value instanceof String text) {
            write(text.getBytes(UTF_8), out);
        } else if (value instanceof byte[] bytes) {
            writeHeader(bytes.length, 0xa0, 32, 0xda, out);
            out.writeBytes(bytes);
        } else if (value instanceof Collection<?> list) {
            writeHeader(list.size(), 0x90, 16, 0xdc, out);
            list.forEach(element -> write(element, out));
        } else if (value instanceof Map<?, ?> map) {
            writeHeader(map.size(), 0x80, 16, 0xde, out);
            map.forEach((key, element) -> {
                write(key, out);
                write(element, out);
            });
        } else {
            throw new IllegalArgumentException("msgpack: " + value.getClass());
        }
    }

    private static void writeNumber(long number, ByteArrayOutputStream out) {
        if (number >= -32 && number < 128) {
            out.write((int) number);
        } else if (number >= 0 && number < 1L << 32) {
            out.write(0xce);
            writeBigEndian(number, 4, out);
        } else {
            out.write(number < 0 ? 0xd3 : 0xcf);
            writeBigEndian(number, 8, out);
        }
    }

    /**
     * Writes the type and length of a value.
     *
     * @param fixType the type byte for lengths below {@code fixLimit}
     * @param wideType the type byte for a 16-bit length. The type byte for a 32-bit length is {@code wideType + 1}
     */
    private static void writeHeader(int length, int fixType, int fixLimit, int wideType, ByteArrayOutputStream out) {
        if (length < fixLimit) {
            out.write(fixType | length);
        } else {
            boolean isShort = length < 1 << 16;
            out.write(isShort ? wideType : wideType + 1);
            writeBigEndian(length, isShort ? 2 : 4, out);
        }
    }

    private static void writeBigEndian(long number, int bytes, ByteArrayOutputStream out) {
        for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
            out.write((int) (number >>> shift));
        }
    }
}
