package io.rollcall.nacos;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The Rollcall-specific state of an instance, stored as one Nacos metadata entry.
 *
 * <p>When an operator edits an instance, Nacos saves a copy of all its metadata. From then on, Nacos returns the saved
 * value of each key and ignores newly registered values. This applies even to a new process at the same address.
 * Rollcall therefore writes each new state under a new, numbered key, such as {@code rollcall.7 = UP 42 1767225600000
 * orders-1 1.4.0}. The key with the highest number holds the current state.
 *
 * @param number the number in the key
 * @param version the version of the instance, or an empty string
 */
record StateEntry(long number, InstanceStatus status, long generation, long registeredAt, String id, String version) {
    /** Matches only numbers that fit into a long. */
    private static final String NUMBER_REGEX = "([0-8]?[0-9]{1,18})";

    /** The limit of Nacos for the total length of all metadata keys and values. */
    private static final int MAX_METADATA_LENGTH = 1_024;

    private static final int MIN_SPARE_STATES = 3;

    private static final Pattern KEY = Pattern.compile("rollcall\\." + NUMBER_REGEX);
    private static final Pattern VALUE = Pattern.compile(
            "(STARTING|UP|DRAINING|DOWN) " + NUMBER_REGEX + " " + NUMBER_REGEX + " (\\S+) ?(.*)", Pattern.DOTALL);

    /**
     * Returns the state to register after {@code latestState}. The number is incremented only if the state has changed.
     */
    static StateEntry next(@Nullable StateEntry latestState, ServiceInstance instance) {
        StateEntry candidate = of(instance, latestState == null ? 1 : latestState.number);
        return latestState == null || candidate.equals(latestState) ? candidate : of(instance, latestState.number + 1);
    }

    private static StateEntry of(ServiceInstance instance, long number) {
        return new StateEntry(
                number,
                instance.status(),
                instance.generation(),
                instance.registeredAt(),
                instance.id(),
                Objects.requireNonNullElse(instance.version(), ""));
    }

    /** Returns the latest state in a list entry, or null for a third-party instance. */
    static @Nullable StateEntry read(JsonNode json) {
        StateEntry latestState = null;
        for (Map.Entry<String, JsonNode> entry : json.path("metadata").properties()) {
            Matcher key = KEY.matcher(entry.getKey());
            long number = key.matches() ? Long.parseLong(key.group(1)) : -1;
            if (number > (latestState == null ? -1 : latestState.number)) {
                Matcher value = VALUE.matcher(entry.getValue().asString(""));
                latestState = value.matches()
                        ? new StateEntry(
                                number,
                                InstanceStatus.valueOf(value.group(1)),
                                Long.parseLong(value.group(2)),
                                Long.parseLong(value.group(3)),
                                value.group(4),
                                value.group(5))
                        : latestState;
            }
        }
        return latestState;
    }

    /**
     * Returns whether any current or old state in the metadata has a status other than UP. Old states remain in the
     * metadata if an operator has edited the instance.
     */
    static boolean hasNonUpState(JsonNode metadata) {
        return metadata.properties().stream()
                .anyMatch(entry ->
                        isKey(entry.getKey()) && !entry.getValue().asString("").startsWith(InstanceStatus.UP + " "));
    }

    /** Returns whether the metadata holds old states, and has room for only a few more. */
    static boolean areOldStatesNearLimit(JsonNode metadata) {
        IntSummaryStatistics stateLengths = metadata.propertyStream()
                .filter(entry -> isKey(entry.getKey()))
                .mapToInt(StateEntry::lengthOf)
                .summaryStatistics();
        int freeLength = MAX_METADATA_LENGTH
                - metadata.propertyStream().mapToInt(StateEntry::lengthOf).sum();
        return stateLengths.getCount() > 1 && freeLength < MIN_SPARE_STATES * stateLengths.getMax();
    }

    private static int lengthOf(Map.Entry<String, JsonNode> entry) {
        return entry.getKey().length() + entry.getValue().asString("").length();
    }

    static boolean isKey(String key) {
        return KEY.matcher(key).matches();
    }

    void addTo(ObjectNode metadata) {
        metadata.put("rollcall." + number, status + " " + generation + " " + registeredAt + " " + id + " " + version);
    }

    /**
     * Adds this state and {@code metadata} to the builder. The instance's version is always taken from this state, so
     * operators cannot override the version.
     */
    void addTo(Map<String, String> metadata, ServiceInstance.Builder instance) {
        metadata.remove(Metadata.VERSION);
        instance.metadata(metadata).id(id).generation(generation).registeredAt(registeredAt);
        if (!version.isEmpty()) {
            instance.version(version);
        }
        if (status != InstanceStatus.UP) {
            instance.status(status);
        }
    }
}
