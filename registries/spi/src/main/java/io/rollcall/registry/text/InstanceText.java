package io.rollcall.registry.text;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.json.InstanceJson;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Converts an instance to and from a JSON string in the format of Rollcall's wire protocol. Use this class for
 * registries that store arbitrary strings, such as a database table or a key-value store.
 *
 * @since 0.1
 */
public final class InstanceText {
    private InstanceText() {}

    /** Returns {@code instance} as a JSON string that includes all fields. */
    public static String of(ServiceInstance instance) {
        return new String(Json.write(InstanceJson.write(instance)), StandardCharsets.UTF_8);
    }

    /**
     * Parses an instance of {@code service}. Unknown fields are ignored.
     *
     * @throws IllegalArgumentException if {@code text} is not a valid instance of the service. The message starts with
     *     the name of the invalid field, as {@link io.rollcall.registry.support.InvalidEntries} requires
     */
    public static ServiceInstance read(String service, String text) {
        Objects.requireNonNull(service, "service");
        Objects.requireNonNull(text, "text");
        try {
            return InstanceJson.read(service, Json.object(text.getBytes(StandardCharsets.UTF_8)));
        } catch (UnreadableException e) {
            throw new IllegalArgumentException("entry: " + e.getMessage(), e);
        }
    }
}
