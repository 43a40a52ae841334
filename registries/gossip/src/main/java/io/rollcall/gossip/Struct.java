package io.rollcall.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A Go struct, which memberlist and Serf encode as a map of field names to values. Fields with a zero value may be
 * absent. A wrong type or an out-of-range value causes an {@link IllegalArgumentException}.
 */
record Struct(Map<?, ?> fields) {
    /** The default limit on values per struct. Only Serf's cluster state needs a higher limit. */
    private static final int MAX_VALUES = 1_000;

    static Struct read(ByteBuffer in) {
        return read(in, MAX_VALUES);
    }

    static Struct read(ByteBuffer in, int maxValues) {
        if (!(MsgPack.read(in, maxValues) instanceof Map<?, ?> fields)) {
            throw new IllegalArgumentException("struct: not a map");
        }
        return new Struct(fields);
    }

    /** Returns an encoder for a new message. {@code type} is the byte that precedes the struct. */
    static Encoder message(int type) {
        return new Encoder(type, new LinkedHashMap<>());
    }

    record Encoder(int type, Map<String, Object> fields) {
        Encoder with(String name, Object value) {
            fields.put(name, value);
            return this;
        }

        byte[] encode() {
            byte[] struct = MsgPack.write(fields);
            return ByteBuffer.allocate(1 + struct.length)
                    .put((byte) type)
                    .put(struct)
                    .array();
        }
    }

    private <T> T field(String name, Class<T> type, T defaultValue) {
        Object value = fields.get(name);
        if (value != null && !type.isInstance(value)) {
            throw new IllegalArgumentException(name + ": " + value.getClass());
        }
        return value == null ? defaultValue : type.cast(value);
    }

    byte[] bytes(String name, int maxLength) {
        byte[] bytes = field(name, byte[].class, new byte[0]);
        if (bytes.length > maxLength) {
            throw new IllegalArgumentException(name + ": " + bytes.length + " bytes (expected: <= " + maxLength + ")");
        }
        return bytes;
    }

    /** Returns a string field of at most 255 bytes, such as a member name. */
    String text(String name) {
        return new String(bytes(name, 255), UTF_8);
    }

    boolean flag(String name) {
        return field(name, Boolean.class, false);
    }

    /** Returns an unsigned 32-bit field. All numeric fields have this range, except for Serf's Lamport times. */
    long number(String name) {
        long number = field(name, Long.class, 0L);
        if (number < 0 || number >= 1L << 32) {
            throw new IllegalArgumentException(name + ": " + number + " (expected: an unsigned 32-bit number)");
        }
        return number;
    }

    /** Returns a Lamport time field. */
    long time(String name) {
        return Math.max(0, field(name, Long.class, 0L));
    }

    /** Returns the socket address from an IP address field and a port field. */
    InetSocketAddress address(String ip, String port) {
        try {
            return new InetSocketAddress(InetAddress.getByAddress(bytes(ip, 16)), (int) number(port));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(ip + ": not an IP address", e);
        }
    }
}
