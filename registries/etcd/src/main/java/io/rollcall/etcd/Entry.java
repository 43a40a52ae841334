package io.rollcall.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.json.InstanceJson;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.view.ForeignInstance;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes the etcd value of an instance. The format is that of etcd's gRPC naming package, so etcd's gRPC
 * resolver can find the instance. {@code Rollcall} holds all fields of the instance in Rollcall's wire format:
 *
 * <pre>{"Op":0,"Addr":"10.0.0.1:8443","Metadata":null,"Rollcall":{"serviceName":"order-service",…}}</pre>
 *
 * {@code Metadata} is null, as in the entry of a Go server, because Go clients use that field to compare addresses.
 *
 * <p>Third-party entries may use this format with any metadata, or may be a plain {@code host:port} string. An address
 * may start with a scheme, and {@code https} marks the instance as secure.
 */
final class Entry {
    private static final Pattern ADDRESS = Pattern.compile("(?:[a-z]+://)?(?:\\[(.+)]|([^:/]+)):([0-9]{1,5})/?");

    private Entry() {}

    static byte[] write(ServiceInstance instance) {
        ObjectNode json = Json.newObject().put("Op", 0).put("Addr", instance.authority());
        json.putNull("Metadata").set("Rollcall", InstanceJson.write(instance));
        return Json.write(json);
    }

    /**
     * Parses an entry.
     *
     * @param id the last segment of the key
     * @throws IllegalArgumentException if the instance is invalid. The message starts with the name of the invalid
     *     field
     */
    static ServiceInstance read(String service, String id, byte[] value) {
        if (value.length == 0 || value[0] != '{') {
            return parseForeignEntry(service, id, new String(value, UTF_8)).build();
        }
        JsonNode json;
        try {
            json = Json.object(value);
        } catch (UnreadableException e) {
            throw new IllegalArgumentException("value: " + e.getMessage(), e);
        }
        JsonNode fields = json.path("Rollcall");
        if (fields.path("serviceName").isString() && fields.path("instanceId").isString()) {
            if (!fields.path("instanceId").stringValue().equals(id)) {
                throw new IllegalArgumentException("instanceId: the id differs from the last segment of the key");
            }
            return InstanceJson.read(service, fields);
        }
        ServiceInstance.Builder builder =
                parseForeignEntry(service, id, json.path("Addr").stringValue(""));
        Map<String, String> entries = new LinkedHashMap<>();
        json.path("Metadata").properties().stream()
                .filter(entry -> entry.getValue().isValueNode())
                .forEach(entry -> entries.put(entry.getKey(), entry.getValue().asString("")));
        ForeignInstance.addMetadata(entries, builder);
        return builder.build();
    }

    /** Returns the generation in {@code value}, or {@link Long#MIN_VALUE} for a third-party entry. */
    static long generation(byte[] value) {
        try {
            return Json.object(value).path("Rollcall").path("generation").longValue(Long.MIN_VALUE);
        } catch (UnreadableException e) {
            return Long.MIN_VALUE;
        }
    }

    private static ServiceInstance.Builder parseForeignEntry(String service, String id, String address) {
        Matcher matcher = ADDRESS.matcher(address);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("Addr: the entry has no address of the form host:port");
        }
        String host = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
        return ServiceInstance.named(service)
                .id(ForeignInstance.id(id))
                .host(ForeignInstance.host(host))
                .port(Integer.parseInt(matcher.group(3)))
                .secure(address.startsWith("https://"));
    }
}
