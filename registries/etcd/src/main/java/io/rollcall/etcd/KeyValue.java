package io.rollcall.etcd;

import io.rollcall.model.ServiceInstance;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A key-value pair from etcd. The parsed instance is cached, so a change to another instance does not parse this value
 * again. This class is not thread-safe.
 */
final class KeyValue {
    private final String key;
    private final long revision;
    private final int contentHash;
    private String value;
    private @Nullable ServiceInstance instance;

    KeyValue(JsonNode json) {
        this.key = json.path("key").stringValue("");
        this.revision = Ranges.readLong(json, "mod_revision");
        this.value = json.path("value").stringValue("");
        this.contentHash = Objects.hash(key, value);
    }

    /** Returns the Base64-encoded key. */
    String key() {
        return key;
    }

    /** Returns the revision at which the key was last written or deleted. */
    long revision() {
        return revision;
    }

    /** Returns a hash of the key and the value. */
    int contentHash() {
        return contentHash;
    }

    /**
     * Returns the parsed instance.
     *
     * @throws IllegalArgumentException if the instance is invalid. The message starts with the name of the invalid
     *     field
     */
    ServiceInstance instance(String service, Keys keys) {
        ServiceInstance result = instance;
        if (result == null) {
            result = Entry.read(service, keys.idOf(key), Keys.decodeBase64(value));
            instance = result;
            value = "";
        }
        return result;
    }
}
