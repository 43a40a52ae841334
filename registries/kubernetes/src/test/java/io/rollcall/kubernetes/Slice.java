package io.rollcall.kubernetes;

import io.rollcall.registry.internal.json.Json;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds an EndpointSlice in the same format as the Kubernetes controller. This class is not thread-safe. */
final class Slice {
    private final ObjectNode json = Json.newObject();
    private final ObjectNode labels;
    private final ArrayNode endpoints;
    private final ArrayNode ports;

    private Slice(String name, String service) {
        ObjectNode metadata = json.put("kind", "EndpointSlice")
                .put("apiVersion", "discovery.k8s.io/v1")
                .putObject("metadata")
                .put("name", name)
                .put("namespace", "shop");
        labels = metadata.putObject("labels").put("kubernetes.io/service-name", service);
        json.put("addressType", "IPv4");
        endpoints = json.putArray("endpoints");
        ports = json.putArray("ports");
    }

    /** Returns an empty slice named {@code service-suffix}. */
    static Slice of(String service, String suffix) {
        return new Slice(service + "-" + suffix, service);
    }

    /** Returns a slice with the port {@code http} 8080 and a ready pod for each address. */
    static Slice ready(String service, String suffix, String... addresses) {
        Slice slice = of(service, suffix).port("http", 8080);
        for (String address : addresses) {
            slice.pod(service + "-" + address.replaceAll("[.:]", "-"), address, "ready");
        }
        return slice;
    }

    /** Sets the namespace. The default is {@code shop}. */
    Slice in(String namespace) {
        ((ObjectNode) json.path("metadata")).put("namespace", namespace);
        return this;
    }

    Slice port(String name, int number) {
        ports.addObject().put("name", name).put("port", number).put("protocol", "TCP");
        return this;
    }

    Slice port(String name, int number, String protocol, String appProtocol) {
        ports.addObject()
                .put("name", name)
                .put("port", number)
                .put("protocol", protocol)
                .put("appProtocol", appProtocol);
        return this;
    }

    Slice label(String name, String value) {
        labels.put(name, value);
        return this;
    }

    /**
     * Adds a pod.
     *
     * @param conditions the conditions that are true, such as {@code serving terminating}
     */
    Slice pod(String name, String address, String conditions) {
        return pod(name, address, conditions, null);
    }

    Slice pod(String name, String address, String conditions, @Nullable String zone) {
        ObjectNode endpoint = endpoint(address);
        endpoint.putObject("conditions")
                .put("ready", conditions.contains("ready"))
                .put("serving", conditions.contains("ready") || conditions.contains("serving"))
                .put("terminating", conditions.contains("terminating"));
        endpoint.putObject("targetRef").put("kind", "Pod").put("name", name).put("namespace", "shop");
        if (zone != null) {
            endpoint.put("zone", zone);
        }
        return this;
    }

    /** Adds an endpoint that has only an address. */
    ObjectNode endpoint(String address) {
        if (address.contains(":")) {
            json.put("addressType", "IPv6");
        }
        ObjectNode endpoint = endpoints.addObject();
        endpoint.putArray("addresses").add(address);
        return endpoint;
    }

    ObjectNode json() {
        return json;
    }
}
