package io.rollcall.grpc.internal;

import io.grpc.Metadata;
import java.util.Base64;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes gRPC metadata like HTTP headers. Multiple values are joined with commas, and binary values are
 * Base64-encoded.
 */
public final class MetadataValues {
    private static final Pattern VALID_NAME = Pattern.compile("[0-9a-z_.-]+");

    /**
     * A cache of metadata keys. The cache stays small, because the key names come only from policies and from Rollcall
     * itself.
     */
    private static final Map<String, Metadata.Key<String>> KEYS = new ConcurrentHashMap<>();

    private MetadataValues() {}

    /**
     * Returns the value of a metadata entry, or null if the entry is absent or the name is invalid.
     *
     * @param name the key in lower case
     */
    public static @Nullable String get(Metadata metadata, String name) {
        if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
            byte[] value = metadata.get(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER));
            return value == null ? null : Base64.getEncoder().encodeToString(value);
        }
        Metadata.Key<String> key = key(name);
        Iterable<String> values = key == null ? null : metadata.getAll(key);
        return values == null ? null : joinValues(values.iterator());
    }

    /** Adds a string value. Does nothing if {@code name} is not a valid key for ASCII metadata. */
    public static void put(Metadata metadata, String name, String value) {
        Metadata.Key<String> key = name.endsWith(Metadata.BINARY_HEADER_SUFFIX) ? null : key(name);
        if (key != null) {
            metadata.put(key, value);
        }
    }

    private static Metadata.@Nullable Key<String> key(String name) {
        Metadata.Key<String> key = KEYS.get(name);
        if (key == null && VALID_NAME.matcher(name).matches()) {
            key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
            KEYS.put(name, key);
        }
        return key;
    }

    private static String joinValues(Iterator<String> values) {
        String first = values.next();
        if (!values.hasNext()) {
            return first;
        }
        StringBuilder builder = new StringBuilder(first);
        values.forEachRemaining(value -> builder.append(',').append(value));
        return builder.toString();
    }
}
