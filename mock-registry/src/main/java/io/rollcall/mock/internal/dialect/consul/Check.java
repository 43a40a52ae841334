package io.rollcall.mock.internal.dialect.consul;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.DialectJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A Consul health check. The mock registry implements only TTL checks and maintenance mode. Active checks, such as HTTP
 * checks, are never executed and pass by default. Immutable.
 *
 * @param status {@code passing}, {@code warning} or {@code critical}
 * @param type the check type, such as {@code ttlMillis}, {@code maintenance} or {@code http}
 * @param ttlMillis the TTL in milliseconds, or 0 for other check types
 * @param removalDelayMillis how many milliseconds the check may stay critical before the service is removed, or 0 for
 *     no limit
 */
record Check(
        String id,
        String name,
        String status,
        String notes,
        String output,
        String type,
        long ttlMillis,
        long removalDelayMillis) {
    static final String PASSING = "passing";
    static final String WARNING = "warning";
    static final String CRITICAL = "critical";
    static final String TTL = "ttl";
    private static final String MAINTENANCE = "maintenance";
    private static final Set<String> STATUSES = Set.of(PASSING, WARNING, CRITICAL);
    private static final Duration MIN_REMOVAL_DELAY = Duration.ofMinutes(1);
    private static final int MAX_OUTPUT_LENGTH = 200;
    /** Maps a field name in a check definition to the corresponding check type. */
    private static final Map<String, String> TYPES =
            Map.of("ScriptArgs", "script", "Args", "script", "AliasService", "alias");

    /** @throws RejectedRequestException if the string is not a Consul check status */
    static String requireValidStatus(String status) {
        if (!STATUSES.contains(status)) {
            throw RejectedRequestException.invalid("Status", status, "passing, warning or critical");
        }
        return status;
    }

    /**
     * Parses a check definition. The default check ID is {@code id}, and the default check name is derived from
     * {@code service}.
     */
    static Check read(JsonNode definition, String id, String service) {
        String type = readType(definition);
        long ttlMillis = readMillis(definition, "TTL");
        long removalDelayMillis = readMillis(definition, "DeregisterCriticalServiceAfter");
        if (type.equals(TTL) ? ttlMillis == 0 : readMillis(definition, "Interval") == 0 && !type.equals("alias")) {
            throw RejectedRequestException.invalid("Check", definition, "a TTL, or an address with an Interval");
        }
        return new Check(
                readString(definition, "CheckID", id),
                readString(definition, "Name", "Service '" + service + "' check"),
                requireValidStatus(readString(definition, "Status", type.equals(TTL) ? CRITICAL : PASSING)),
                readString(definition, "Notes", ""),
                "",
                type,
                ttlMillis,
                removalDelayMillis == 0 ? 0 : Math.max(removalDelayMillis, MIN_REMOVAL_DELAY.toMillis()));
    }

    private static String readString(JsonNode definition, String field, String defaultValue) {
        String text = definition.path(field).asString("");
        return text.isEmpty() ? defaultValue : text;
    }

    /**
     * Reads a duration field and rounds it up to milliseconds. Returns 0 if the field is absent. A plain JSON number is
     * read as nanoseconds.
     */
    private static long readMillis(JsonNode definition, String field) {
        JsonNode value = definition.path(field);
        Duration duration =
                value.isString() ? GoDuration.parse(field, value.asString()) : Duration.ofNanos(value.asLong(0));
        return duration.plusNanos(999_999).toMillis();
    }

    private static String readType(JsonNode definition) {
        for (String type : List.of("HTTP", "TCP", "GRPC", "ScriptArgs", "Args", "AliasService")) {
            if (!definition.path(type).isMissingNode()) {
                return TYPES.getOrDefault(type, type.toLowerCase(Locale.ROOT));
            }
        }
        return TTL;
    }

    static String maintenanceId(String serviceId) {
        return "_service_maintenance:" + serviceId;
    }

    static Check maintenance(String serviceId, String reason) {
        String notes = reason.isEmpty() ? "Maintenance mode is enabled for this service" : reason;
        return new Check(maintenanceId(serviceId), "Service Maintenance Mode", CRITICAL, notes, "", MAINTENANCE, 0, 0);
    }

    boolean isTtl() {
        return ttlMillis > 0;
    }

    boolean isMaintenance() {
        return type.equals(MAINTENANCE);
    }

    boolean isCritical() {
        return status.equals(CRITICAL);
    }

    Check withStatus(String newStatus, String newOutput) {
        String truncatedOutput =
                newOutput.length() <= MAX_OUTPUT_LENGTH ? newOutput : newOutput.substring(0, MAX_OUTPUT_LENGTH);
        return new Check(
                id,
                name,
                newStatus,
                notes,
                truncatedOutput.replaceAll("\\p{Cntrl}", " "),
                type,
                ttlMillis,
                removalDelayMillis);
    }

    /** Serializes this check for storage in the instance's metadata. */
    String serialize() {
        return DialectJson.object()
                .put("id", id)
                .put("name", name)
                .put("status", status)
                .put("notes", notes)
                .put("output", output)
                .put("type", type)
                .put("ttl", ttlMillis)
                .put("removal", removalDelayMillis)
                .toString();
    }

    /** Parses a check that {@link #serialize()} serialized. Returns null if the string is not a valid check. */
    static @Nullable Check parse(String text) {
        try {
            JsonNode json = DialectJson.parseObject(text.getBytes(StandardCharsets.UTF_8));
            return new Check(
                    DialectJson.text(json, "id", ""),
                    DialectJson.text(json, "name", ""),
                    requireValidStatus(DialectJson.text(json, "status", PASSING)),
                    DialectJson.text(json, "notes", ""),
                    DialectJson.text(json, "output", ""),
                    DialectJson.text(json, "type", ""),
                    json.path("ttl").asLong(0),
                    json.path("removal").asLong(0));
        } catch (RejectedRequestException e) {
            return null;
        }
    }

    ObjectNode toJson(ConsulInstance instance) {
        return toJson(instance.id(), instance.name(), instance.tags(), instance.index());
    }

    /** Converts this check to JSON. For a node check, the service ID and name are empty. */
    ObjectNode toJson(String serviceId, String serviceName, List<String> tags, long index) {
        ObjectNode json = DialectJson.object()
                .put("Node", ConsulNode.NAME)
                .put("CheckID", id)
                .put("Name", name)
                .put("Status", status)
                .put("Notes", notes)
                .put("Output", output)
                .put("ServiceID", serviceId)
                .put("ServiceName", serviceName);
        tags.forEach(json.putArray("ServiceTags")::add);
        json.put("Type", type).putObject("Definition");
        return json.put("CreateIndex", index).put("ModifyIndex", index);
    }
}
