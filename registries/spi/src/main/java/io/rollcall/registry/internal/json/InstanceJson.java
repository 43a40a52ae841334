package io.rollcall.registry.internal.json;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.view.ForeignInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts an instance to and from the JSON format of Rollcall's wire protocol. Unknown fields are ignored. */
public final class InstanceJson {
    private InstanceJson() {}

    public static ObjectNode write(ServiceInstance instance) {
        ObjectNode json = Json.newObject();
        json.put("serviceName", instance.service())
                .put("instanceId", instance.id())
                .put("ip", instance.host())
                .put("port", instance.port())
                .put("secure", instance.secure())
                .put("status", instance.status().name())
                .put("generation", instance.generation());
        if (instance.registeredAt() > 0) {
            json.put("timestamp", instance.registeredAt());
        }
        ObjectNode metadata = json.putObject("metadata");
        instance.metadata().forEach(metadata::put);
        return json;
    }

    /**
     * Parses an instance of {@code service}.
     *
     * @throws IllegalArgumentException if the instance is invalid or belongs to another service. The message starts
     *     with the name of the invalid field
     */
    public static ServiceInstance read(String service, JsonNode json) {
        if (!json.path("serviceName").stringValue(service).equals(service)) {
            throw new IllegalArgumentException("serviceName: the entry belongs to a different service");
        }
        ServiceInstance.Builder builder = ServiceInstance.named(service)
                .id(json.path("instanceId").stringValue(""))
                .host(ForeignInstance.host(json.path("ip").stringValue("")))
                .port(json.path("port").intValue(0))
                .secure(json.path("secure").booleanValue(false))
                .status(status(json.path("status").stringValue("")))
                .generation(json.path("generation").longValue(0))
                .registeredAt(json.path("timestamp").longValue(0));
        json.path("metadata").properties().forEach(entry -> {
            JsonNode value = entry.getValue();
            builder.metadata(entry.getKey(), value.isString() ? value.stringValue() : value.toString());
        });
        return builder.build();
    }

    /**
     * Returns the status with the given name.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public static InstanceStatus status(String name) {
        try {
            return InstanceStatus.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("status: unknown (expected: STARTING, UP, DRAINING or DOWN)", e);
        }
    }
}
