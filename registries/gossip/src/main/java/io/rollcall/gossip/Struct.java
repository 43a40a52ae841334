package io.rollcall.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.msgpack.value.Value;
import org.msgpack.value.ValueFactory;

/**
 * A Go struct, which memberlist and Serf encode as a map of field names to values. Fields with a zero value may be
 * absent. A wrong type or an out-of-range value causes an {@link IllegalArgumentException}.
 */
record Struct(Map<String, Value> fields) {
    /** The default limit on values per struct. Only Serf's cluster state needs a higher limit. */
    private static final int MAX_VALUES = 1_000;

    private static final Value EMPTY_STRING = ValueFactory.newString("");
    private static final Value FALSE = ValueFactory.newBoolean(false);
    private static final Value ZERO = ValueFactory.newInteger(0);

    static Struct read(ByteBuffer in) {
        return read(in, MAX_VALUES);
    }

    static Struct read(ByteBuffer in, int maxValues) {
        return of(Values.read(in, maxValues));
    }

    static Struct of(Value map) {
        if (!map.isMapValue() || !map.asMapValue().keySet().stream().allMatch(Value::isRawValue)) {
            throw new IllegalArgumentException("struct: not a map with string keys");
        }
        Map<String, Value> fields = new HashMap<>();
        map.asMapValue().map().forEach((key, value) -> fields.put(Values.toText(key), value));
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
            return Values.write(type, fields);
        }
    }

    private Value field(String name, Predicate<Value> type, Value defaultValue) {
        Value value = fields.getOrDefault(name, defaultValue);
        if (!value.isNilValue() && !type.test(value)) {
            throw new IllegalArgumentException(name + ": " + value.getValueType());
        }
        return value.isNilValue() ? defaultValue : value;
    }

    byte[] bytes(String name, int maxLength) {
        byte[] bytes = field(name, Value::isRawValue, EMPTY_STRING).asRawValue().asByteArray();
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
        return field(name, Value::isBooleanValue, FALSE).asBooleanValue().getBoolean();
    }

    /** Returns an unsigned 32-bit field. All numeric fields have this range, except for Serf's Lamport times. */
    long number(String name) {
        long number = field(name, Value::isNumberValue, ZERO).asNumberValue().toLong();
        if (number < 0 || number >= 1L << 32) {
            throw new IllegalArgumentException(name + ": " + number + " (expected: an unsigned 32-bit number)");
        }
        return number;
    }

    /** Returns a Lamport time field. */
    long time(String name) {
        return Math.max(
                0, field(name, Value::isNumberValue, ZERO).asNumberValue().toLong());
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
