package io.rollcall.mock.internal.dialect;

import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.store.LeaseTerms;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores Eureka, Consul or Nacos fields that Rollcall's instance model lacks. Each field is stored as a metadata entry
 * with a prefixed key. All clients can see these entries. Immutable.
 *
 * @param prefix the key prefix, such as {@code eureka.}
 */
public record DialectFields(String prefix) {
    private static final String WEIGHT = "weight";

    public String key(String field) {
        return prefix + field;
    }

    /** Stores a field, unless its value is null, empty or the default. */
    public void put(
            RegistrationRequest.Builder builder, String field, @Nullable String value, @Nullable String defaultValue) {
        if (value != null && !value.isEmpty() && !value.equals(defaultValue)) {
            builder.metadata(key(field), value);
        }
    }

    /** Returns a stored field, or {@code defaultValue} if the field is absent. */
    public String get(RegisteredInstance instance, String field, String defaultValue) {
        return instance.metadata().getOrDefault(key(field), defaultValue);
    }

    /**
     * Adds a client's metadata entry. If a {@code weight} entry is not a valid Rollcall weight, it is stored under a
     * prefixed key.
     */
    public void addMetadata(RegistrationRequest.Builder builder, String key, String value) {
        boolean isInvalidWeight = key.equals(WEIGHT) && !InstanceValidator.isWeight(value);
        builder.metadata(isInvalidWeight ? key(WEIGHT) : key, value);
    }

    /** Returns a copy of the instance with the given status and modified metadata. */
    public static RegisteredInstance copyWith(
            RegisteredInstance instance, RegisteredStatus status, Consumer<Map<String, String>> change) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        change.accept(metadata);
        return new RegisteredInstance(
                instance.serviceName(),
                instance.id(),
                instance.ip(),
                instance.port(),
                instance.secure(),
                status,
                instance.generation(),
                instance.timestamp(),
                metadata);
    }

    /**
     * Sets the Rollcall weight of an instance, up to a maximum of 10,000. Eureka, Consul and Nacos clients do not see
     * the Rollcall weight in the instance's metadata.
     *
     * @param visibleWeight the value that those clients see for the metadata key {@code weight}, or an empty string to
     *     hide the key
     */
    public void addWeight(RegistrationRequest.Builder builder, long weight, String visibleWeight) {
        builder.metadata(WEIGHT, Long.toString(Math.min(InstanceValidator.MAX_WEIGHT, weight)));
        builder.metadata(key(WEIGHT), visibleWeight);
    }

    /** Returns the metadata that clients of the emulated API see, sorted by key. */
    public Map<String, String> metadata(RegisteredInstance instance) {
        Map<String, String> metadata = new TreeMap<>();
        instance.metadata().forEach((key, value) -> {
            if (!key.startsWith(prefix) && !key.equals(LeaseTerms.TTL_KEY) && !key.equals(LeaseTerms.GRACE_KEY)) {
                metadata.put(key, value);
            }
        });
        String weight = instance.metadata().get(key(WEIGHT));
        if (weight != null) {
            metadata.remove(WEIGHT);
            if (!weight.isEmpty()) {
                metadata.put(WEIGHT, weight);
            }
        }
        return metadata;
    }
}
