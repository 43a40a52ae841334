package io.rollcall.consul;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.json.InstanceJson;
import io.rollcall.registry.internal.view.ForeignInstance;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/**
 * One entry of Consul's list of a service: an instance that was registered by this SDK or by another tool. The checks
 * of both are read as Consul's DNS does: a critical one takes the instance out, a warning does not.
 *
 * @param instance without the weight that Consul has for a foreign one
 * @param foreignWeight Consul's weight of a foreign instance, which may be its default; -1 for an instance of this SDK
 * @param suspect whether it is DOWN only because its lease has expired
 * @param modifiedAt rises with each change of the service's registration
 */
record CatalogEntry(ServiceInstance instance, int foreignWeight, boolean suspect, long modifiedAt) {
    /**
     * Which of several entries of an instance counts: it may be registered at one agent while its old lease at another
     * agent has not expired.
     */
    static final BinaryOperator<CatalogEntry> PREFERRED =
            BinaryOperator.maxBy(Comparator.comparing((CatalogEntry entry) -> entry.instance.generation())
                    .thenComparing(entry -> entry.instance.status() != InstanceStatus.DOWN)
                    .thenComparing(CatalogEntry::modifiedAt));

    private static final int MAX_WEIGHT = 10_000;
    private static final int NOT_FOREIGN = -1;

    /**
     * @throws IllegalArgumentException if it is not a valid instance; the message begins with the field that is wrong
     */
    static CatalogEntry read(String service, JsonNode json) {
        JsonNode registered = json.path("Service");
        String name = registered.path("Service").stringValue("");
        if (!name.equalsIgnoreCase(service)) {
            throw new IllegalArgumentException("Service: another service (expected: the list's)");
        }
        String address = registered.path("Address").stringValue("");
        ServiceInstance.Builder builder = ServiceInstance.named(service)
                .host(address.isEmpty() ? json.path("Node").path("Address").stringValue("") : address)
                .port(port(registered));
        long modifiedAt = registered.path("ModifyIndex").longValue(0);
        Checks checks = Checks.of(json.path("Checks"), registered.path("ID").stringValue(""));
        if (!registered.path("Meta").has(ServiceDefinition.STATUS)) {
            return new CatalogEntry(
                    foreign(json, checks, builder).build(), weight(registered, checks), false, modifiedAt);
        }
        InstanceStatus reported = InstanceJson.status(
                registered.path("Meta").path(ServiceDefinition.STATUS).stringValue(""));
        ServiceInstance instance = own(service, registered, builder)
                .status(checks.status(reported))
                .build();
        return new CatalogEntry(instance, NOT_FOREIGN, checks.suspects(reported), modifiedAt);
    }

    /** Since Consul 1.22, a service may have a list of named ports instead of one port. */
    private static int port(JsonNode registered) {
        int port = registered.path("Port").intValue(0);
        for (JsonNode named : registered.path("Ports")) {
            if (port == 0 && named.path("Default").booleanValue(false)) {
                port = named.path("Port").intValue(0);
            }
        }
        return port;
    }

    /** Consul's id of an entry, valid or not. */
    static String consulId(JsonNode json) {
        return json.path("Service").path("ID").stringValue("");
    }

    private static ServiceInstance.Builder own(String service, JsonNode registered, ServiceInstance.Builder builder) {
        String prefix = ServiceDefinition.id(service, "");
        String id = registered.path("ID").stringValue("");
        if (!id.startsWith(prefix)) {
            throw new IllegalArgumentException("ID: without its service (expected: " + prefix + "…)");
        }
        JsonNode meta = registered.path("Meta");
        builder.id(id.substring(prefix.length()))
                .generation(number(meta, ServiceDefinition.GENERATION))
                .registeredAt(number(meta, ServiceDefinition.REGISTERED_AT))
                .secure(meta.has(MetaKey.SECURE));
        ForeignInstance.addMetadata(metadata(registered, MetaKey::isOwn, MetaKey::decode), builder);
        return builder;
    }

    private static long number(JsonNode meta, String key) {
        try {
            return Long.parseLong(meta.path(key).stringValue("0"));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + ": no number (expected: an integer)", e);
        }
    }

    /** The generation of a service at an agent; less than any other if it was not registered by this SDK. */
    static long generation(JsonNode agentService) {
        JsonNode meta = agentService.path("Meta");
        return meta.has(ServiceDefinition.STATUS) ? number(meta, ServiceDefinition.GENERATION) : Long.MIN_VALUE;
    }

    private static ServiceInstance.Builder foreign(JsonNode json, Checks checks, ServiceInstance.Builder builder) {
        JsonNode registered = json.path("Service");
        String node = json.path("Node").path("Node").stringValue("");
        builder.id(foreignId(registered.path("ID").stringValue(""), node)).status(checks.status(InstanceStatus.UP));
        Map<String, String> entries =
                metadata(registered, key -> key.startsWith(MetaKey.OWN_PREFIX), UnaryOperator.identity());
        // Whether calls are encrypted must not depend on how many entries there are.
        builder.secure("true".equals(entries.get("secure")));
        // Consul's weight, if it is used, is one more entry.
        ForeignInstance.addMetadata(entries, builder);
        return builder;
    }

    /** Consul's ids are free text and unique per agent only, so the node is part of the id. */
    private static String foreignId(String consulId, String node) {
        String whole = consulId + "." + node;
        boolean isUnique = node.indexOf('.') < 0 && ForeignInstance.id(whole).equals(whole);
        return isUnique ? whole : ForeignInstance.id(consulId + '\0' + node);
    }

    /** Meta without {@code own} entries of this backend, and the tags. */
    private static Map<String, String> metadata(
            JsonNode registered, Predicate<String> own, UnaryOperator<String> decode) {
        Map<String, String> entries = new LinkedHashMap<>();
        registered.path("Meta").properties().stream()
                .filter(entry -> !own.test(entry.getKey()))
                .forEach(entry -> entries.put(
                        decode.apply(entry.getKey()), entry.getValue().asString("")));
        registered.path("Tags").forEach(tag -> addTag(entries, tag.asString("")));
        return entries;
    }

    /** {@code zone=eu-1a} is an entry of that key; {@code blue} is {@code tag.blue=true}. Meta has precedence. */
    private static void addTag(Map<String, String> entries, String tag) {
        int equals = tag.indexOf('=');
        if (equals > 0) {
            entries.putIfAbsent(tag.substring(0, equals), tag.substring(equals + 1));
        } else {
            entries.putIfAbsent("tag." + tag, "true");
        }
    }

    private static int weight(JsonNode registered, Checks checks) {
        JsonNode weights = registered.path("Weights");
        int weight = weights.path(checks.warns() ? "Warning" : "Passing").intValue(1);
        return Math.max(0, Math.min(MAX_WEIGHT, weight));
    }

    /** The instance, with Consul's weight if {@code weighted} and it has none of its own. */
    ServiceInstance weighted(boolean weighted) {
        if (!weighted || !isForeign() || instance.metadata(Metadata.WEIGHT) != null) {
            return instance;
        }
        return instance.toBuilder().weight(foreignWeight).build();
    }

    /**
     * Returns whether this entry may belong to a replica of {@code newer}, which has the same id at another agent.
     * Processes that register one address have the same default id.
     */
    boolean mayBeReplicaOf(CatalogEntry newer) {
        return instance.generation() < newer.instance.generation()
                && instance.authority().equals(newer.instance.authority());
    }

    /** Returns this entry with its generation appended to its id. */
    CatalogEntry withDistinctId() {
        String id = ForeignInstance.id(instance.id() + "." + instance.generation());
        return new CatalogEntry(instance.toBuilder().id(id).build(), foreignWeight, suspect, modifiedAt);
    }

    boolean isForeign() {
        return foreignWeight != NOT_FOREIGN;
    }
}
