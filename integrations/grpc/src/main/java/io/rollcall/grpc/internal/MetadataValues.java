package io.rollcall.grpc.internal;

import io.grpc.Metadata;
import java.util.Base64;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Metadata as headers: several values are joined by commas, and binary ones are in Base64. */
public final class MetadataValues {
    private static final Pattern NAME = Pattern.compile("[0-9a-z_.-]+");

    /** Only policies and the SDK name them, so there are few. */
    private static final Map<String, Metadata.Key<String>> KEYS = new ConcurrentHashMap<>();

    private MetadataValues() {}

    /** @param name in lower case; if gRPC permits no such name, there is no value */
    public static @Nullable String get(Metadata metadata, String name) {
        if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
            byte[] value = metadata.get(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER));
            return value == null ? null : Base64.getEncoder().encodeToString(value);
        }
        Metadata.Key<String> key = key(name);
        Iterable<String> values = key == null ? null : metadata.getAll(key);
        return values == null ? null : joined(values.iterator());
    }

    /** Adds a text, unless gRPC permits no such name, or only bytes under it. */
    public static void put(Metadata metadata, String name, String value) {
        Metadata.Key<String> key = name.endsWith(Metadata.BINARY_HEADER_SUFFIX) ? null : key(name);
        if (key != null) {
            metadata.put(key, value);
        }
    }

    private static Metadata.@Nullable Key<String> key(String name) {
        Metadata.Key<String> key = KEYS.get(name);
        if (key == null && NAME.matcher(name).matches()) {
            key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
            KEYS.put(name, key);
        }
        return key;
    }

    private static String joined(Iterator<String> values) {
        String first = values.next();
        if (!values.hasNext()) {
            return first;
        }
        StringBuilder all = new StringBuilder(first);
        values.forEachRemaining(value -> all.append(',').append(value));
        return all.toString();
    }
}
