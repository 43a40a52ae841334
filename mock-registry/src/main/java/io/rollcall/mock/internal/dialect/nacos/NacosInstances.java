package io.rollcall.mock.internal.dialect.nacos;

import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.DialectJson;
import io.rollcall.mock.internal.store.LeaseTerms;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts between registered instances and the Nacos instance format. */
final class NacosInstances {
    private static final String EPHEMERAL = "ephemeral";
    /** The Rollcall weight that corresponds to a Nacos weight of 1. */
    private static final int WEIGHT_SCALE = 100;

    private static final int MAX_WEIGHT = 10_000;
    private static final int MAX_METADATA_LENGTH = 1_024;
    private static final String ORIGINAL_WEIGHT_KEY = "givenWeight";
    /** The metadata key for the heartbeat timeout. After this timeout, Nacos marks an instance as unhealthy. */
    private static final String HEARTBEAT_TIMEOUT_KEY = "preserved.heart.beat.timeout";

    private static final String DELETE_TIMEOUT_KEY = "preserved.ip.delete.timeout";
    private static final String HEARTBEAT_INTERVAL_KEY = "preserved.heart.beat.interval";

    private NacosInstances() {}

    static int port(Parameters parameters) {
        return InstanceValidator.port(parameters.requireValue("port"));
    }

    static RegistrationRequest read(NacosServiceKey serviceKey, Parameters parameters) {
        String ip = parameters.requireValue("ip");
        int port = port(parameters);
        String cluster = NacosServiceKey.cluster(parameters);
        RegistrationRequest.Builder builder = RegistrationRequest.of(serviceKey.service(), ip, port)
                .id(serviceKey.instanceId(ip, port, cluster))
                .status(status(parameters));
        serviceKey.addTo(builder, cluster);
        JsonNode metadata = parseMetadata(parameters.get("metadata", "{}"));
        int length = 0;
        for (Map.Entry<String, JsonNode> entry : metadata.properties()) {
            String value = entry.getValue().asString("");
            NacosServiceKey.FIELDS.addMetadata(builder, entry.getKey(), value);
            length += entry.getKey().length() + value.length();
        }
        if (length > MAX_METADATA_LENGTH) {
            throw RejectedRequestException.invalid("metadata", length + " characters", "at most 1024 in total");
        }
        addWeight(builder, parameters.get("weight", "1"), metadata);
        boolean ephemeral = parameters.flag(EPHEMERAL, true);
        NacosServiceKey.FIELDS.put(builder, EPHEMERAL, Boolean.toString(ephemeral), "true");
        Duration ttl = readDuration(metadata, HEARTBEAT_TIMEOUT_KEY, 15_000);
        Duration grace = readDuration(metadata, DELETE_TIMEOUT_KEY, 30_000).minus(ttl);
        LeaseTerms.entries(
                        ephemeral ? ttl : LeaseTerms.MAX_DURATION,
                        ephemeral && !grace.isNegative() ? grace : Duration.ZERO)
                .forEach(builder::metadata);
        return builder.build();
    }

    private static RegisteredStatus status(Parameters parameters) {
        if (!parameters.flag("enabled", parameters.flag("enable", true))) {
            return RegisteredStatus.DRAINING;
        }
        return parameters.flag("healthy", true) ? RegisteredStatus.UP : RegisteredStatus.DOWN;
    }

    /** Parses metadata given as either JSON or {@code key=value,key=value}. */
    private static JsonNode parseMetadata(String text) {
        if (text.startsWith("{")) {
            return DialectJson.parseObject(text.getBytes(StandardCharsets.UTF_8));
        }
        ObjectNode metadata = DialectJson.object();
        for (String entry : text.split(",", -1)) {
            int separator = entry.indexOf('=');
            if (separator < 1) {
                throw RejectedRequestException.invalid("metadata", text, "a JSON object, or key=value,key=value");
            }
            metadata.put(entry.substring(0, separator), entry.substring(separator + 1));
        }
        return metadata;
    }

    private static void addWeight(RegistrationRequest.Builder builder, String text, JsonNode metadata) {
        if (!text.matches("[0-9]{1,5}(\\.[0-9]{1,17})?") || Double.parseDouble(text) > MAX_WEIGHT) {
            throw RejectedRequestException.invalid("weight", text, "0 to " + MAX_WEIGHT);
        }
        long weight = rollcallWeight(text);
        if (weight != WEIGHT_SCALE || metadata.has("weight")) {
            NacosServiceKey.FIELDS.addWeight(builder, weight, DialectJson.text(metadata, "weight", ""));
            NacosServiceKey.FIELDS.put(builder, ORIGINAL_WEIGHT_KEY, text, null);
        }
    }

    /** Converts a Nacos weight to an integer Rollcall weight. Rounding up keeps a small positive weight above 0. */
    private static long rollcallWeight(String text) {
        return Math.min(InstanceValidator.MAX_WEIGHT, (long) Math.ceil(WEIGHT_SCALE * Double.parseDouble(text)));
    }

    /**
     * Returns the weight that the Nacos client sent. If the weight was later changed through another API, returns the
     * changed weight.
     */
    private static double weight(RegisteredInstance instance) {
        String weight = instance.metadata().getOrDefault("weight", Integer.toString(WEIGHT_SCALE));
        String originalWeight = NacosServiceKey.FIELDS.get(instance, ORIGINAL_WEIGHT_KEY, "");
        return !originalWeight.isEmpty()
                        && Long.toString(rollcallWeight(originalWeight)).equals(weight)
                ? Double.parseDouble(originalWeight)
                : Double.parseDouble(weight) / WEIGHT_SCALE;
    }

    private static Duration readDuration(JsonNode metadata, String key, int defaultMillis) {
        String millis = DialectJson.text(metadata, key, "");
        return Duration.ofMillis(millis.matches("[1-9][0-9]{0,9}") ? Long.parseLong(millis) : defaultMillis);
    }

    /** Returns the instance's heartbeat interval, in milliseconds. */
    static long heartbeatMillis(RegisteredInstance instance) {
        String millis = instance.metadata().getOrDefault(HEARTBEAT_INTERVAL_KEY, "");
        return millis.matches("[1-9][0-9]{0,9}") ? Long.parseLong(millis) : 5_000;
    }

    /** Returns whether Nacos would report the instance as healthy. */
    static boolean isHealthy(RegisteredInstance instance, boolean isOverdue) {
        boolean serves = instance.status() == RegisteredStatus.UP || instance.status() == RegisteredStatus.DRAINING;
        return serves && !isOverdue;
    }

    static boolean isEnabled(RegisteredInstance instance) {
        return instance.status() != RegisteredStatus.DRAINING;
    }

    static ObjectNode toJson(NacosServiceKey serviceKey, RegisteredInstance instance, boolean isOverdue) {
        String cluster = NacosServiceKey.cluster(instance);
        ObjectNode json = DialectJson.object()
                .put("instanceId", instance.ip() + "#" + instance.port() + "#" + cluster + "#" + serviceKey.fullName())
                .put("ip", instance.ip())
                .put("port", instance.port())
                .put("weight", weight(instance))
                .put("healthy", isHealthy(instance, isOverdue))
                .put("enabled", isEnabled(instance))
                .put(
                        EPHEMERAL,
                        NacosServiceKey.FIELDS.get(instance, EPHEMERAL, "true").equals("true"))
                .put("clusterName", cluster)
                .put("serviceName", serviceKey.fullName());
        ObjectNode metadata = json.putObject("metadata");
        NacosServiceKey.FIELDS.metadata(instance).forEach(metadata::put);
        return json.put("instanceHeartBeatInterval", heartbeatMillis(instance));
    }
}
