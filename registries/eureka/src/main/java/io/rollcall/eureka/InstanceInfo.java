package io.rollcall.eureka;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.view.ForeignInstance;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An instance in Eureka's JSON. Fields that Eureka does not have are metadata with the prefix {@code rollcall.}. The
 * instance's own metadata is stored unchanged, so that Eureka's clients see {@code zone} and other entries.
 */
final class InstanceInfo {
    /** The fields that are read. */
    static final Set<String> FIELDS = Set.of(
            "hostName",
            "instanceId",
            "ipAddr",
            "leaseInfo",
            "metadata",
            "overriddenStatus",
            "overriddenstatus",
            "port",
            "securePort",
            "secureVipAddress",
            "status",
            "vipAddress");

    private static final String GENERATION = "rollcall.generation";
    private static final String REGISTERED_AT = "rollcall.registered-at";
    /**
     * Marks an instance as draining, although its status is DOWN. OUT_OF_SERVICE would need a status override, which
     * Eureka stores by instance id alone, so it would also take out other applications' instances with the same id.
     */
    private static final String DRAINING = "rollcall.draining";
    /** Not shown as metadata. */
    private static final Set<String> OWN_KEYS = Set.of("@class", GENERATION, REGISTERED_AT, DRAINING);

    private InstanceInfo() {}

    /** The name of the application: Eureka has them in upper case. */
    static String application(String service) {
        return service.toUpperCase(Locale.ROOT);
    }

    static ObjectNode write(ServiceInstance instance, Duration ttl) {
        boolean drains = instance.status() == InstanceStatus.DRAINING;
        ObjectNode envelope = Json.newObject();
        ObjectNode json = envelope.putObject("instance")
                .put("instanceId", instance.id())
                .put("app", application(instance.service()))
                .put("hostName", instance.host())
                .put("ipAddr", instance.host())
                .put("status", (drains ? InstanceStatus.DOWN : instance.status()).name())
                .put("overriddenStatus", "UNKNOWN")
                .put("vipAddress", instance.service())
                .put("secureVipAddress", instance.service());
        addPages(json, instance);
        port(json.putObject("port"), instance, !instance.secure());
        port(json.putObject("securePort"), instance, instance.secure());
        json.putObject("dataCenterInfo")
                .put("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo")
                .put("name", "MyOwn");
        json.putObject("leaseInfo")
                .put("durationInSecs", ttl.toSeconds())
                .put("renewalIntervalInSecs", Math.max(1, ttl.toSeconds() / 3));
        ObjectNode metadata = json.putObject("metadata")
                .put(GENERATION, Long.toString(instance.generation()))
                .put(REGISTERED_AT, Long.toString(instance.registeredAt()));
        if (drains) {
            metadata.put(DRAINING, "true");
        }
        instance.metadata().forEach(metadata::put);
        return envelope;
    }

    /** Links for people, and for Spring Boot Admin, which leaves out applications without them. */
    private static void addPages(ObjectNode json, ServiceInstance instance) {
        Map<String, String> metadata = instance.metadata();
        String scheme = instance.secure() ? "https" : "http";
        String authority = instance.authority();
        String actuator = metadata.getOrDefault("management.scheme", scheme) + "://"
                + authority.substring(0, authority.lastIndexOf(':') + 1)
                + metadata.getOrDefault("management.port", Integer.toString(instance.port()))
                + ("/" + metadata.getOrDefault("management.context-path", "actuator") + "/").replaceAll("/+", "/");
        json.put("homePageUrl", scheme + "://" + authority + "/")
                .put("statusPageUrl", actuator + "info")
                .put("healthCheckUrl", actuator + metadata.getOrDefault("health.path", "health"));
    }

    private static void port(ObjectNode json, ServiceInstance instance, boolean enabled) {
        json.put("$", instance.port()).put("@enabled", Boolean.toString(enabled));
    }

    /**
     * Reads an instance.
     *
     * @param own the addresses of Rollcall's own instances: another client may have registered one by the machine's
     *     name
     * @throws IllegalArgumentException if it is not a valid instance; the message begins with the offending field
     */
    static ServiceInstance read(String service, JsonNode json, Set<String> own) {
        // Spring Cloud calls the secure port if it is enabled, even if the plain port is enabled too.
        boolean secure = json.path("securePort").path("@enabled").asString("").equals("true");
        String host = json.path("hostName").asString("");
        String address = json.path("ipAddr").asString("");
        ServiceInstance.Builder builder = ServiceInstance.named(service)
                .id(ForeignInstance.id(id(json)))
                .host(host.isEmpty() || own.contains(address) ? address : host)
                .port(json.path(secure ? "securePort" : "port").path("$").asInt(0))
                .secure(secure)
                .status(status(json))
                .generation(Math.max(0, generation(json)))
                .registeredAt(registeredAt(json));
        Map<String, String> metadata = new LinkedHashMap<>();
        json.path("metadata").properties().forEach(entry -> {
            String key = entry.getKey();
            if (!OWN_KEYS.contains(key)) {
                metadata.put(key, entry.getValue().asString(""));
            }
        });
        if (generation(json) < 0) {
            ForeignInstance.addMetadata(metadata, builder);
        } else {
            metadata.forEach(builder::metadata);
        }
        return builder.build();
    }

    /** Its virtual addresses: by these, too, Eureka's clients find it. */
    static Set<String> addresses(JsonNode json) {
        Set<String> addresses = new HashSet<>();
        for (String field : new String[] {"vipAddress", "secureVipAddress"}) {
            addresses.addAll(List.of(json.path(field).asString("").split(",")));
        }
        return addresses;
    }

    /** Older servers leave the instance's id out; then the host's name is it. */
    static String id(JsonNode json) {
        String id = json.path("instanceId").asString("");
        return id.isEmpty() ? json.path("hostName").asString("") : id;
    }

    /** The status in force: the server has applied what an operator has set. */
    static InstanceStatus status(JsonNode json) {
        String name = json.path("status").asString("");
        boolean drains =
                name.equals("DOWN") && json.path("metadata").path(DRAINING).asBoolean(false);
        return drains ? operatorStatus(json).orElse(InstanceStatus.DRAINING) : status(name);
    }

    private static InstanceStatus status(String name) {
        return switch (name) {
            case "UP" -> InstanceStatus.UP;
            case "STARTING" -> InstanceStatus.STARTING;
            case "OUT_OF_SERVICE" -> InstanceStatus.DRAINING;
            default -> InstanceStatus.DOWN;
        };
    }

    /** Returns the status with which an operator has taken the instance out, if any. An override of UP is none. */
    static Optional<InstanceStatus> operatorStatus(JsonNode json) {
        String set = json.path("overriddenStatus")
                .asString(json.path("overriddenstatus").asString(""));
        InstanceStatus status = status(set);
        boolean isNone = set.isEmpty() || set.equals("UNKNOWN") || status == InstanceStatus.UP;
        return isNone ? Optional.empty() : Optional.of(status);
    }

    /** The generation, or -1 if the instance was not registered by this SDK. */
    static long generation(JsonNode json) {
        return json.path("metadata").path(GENERATION).asLong(-1);
    }

    private static long registeredAt(JsonNode json) {
        long registered = json.path("leaseInfo").path("registrationTimestamp").asLong(0);
        return Math.max(0, json.path("metadata").path(REGISTERED_AT).asLong(registered));
    }
}
