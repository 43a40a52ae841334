package io.rollcall.mock.internal.dialect.consul;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.DialectJson;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Parses request bodies like Consul 1.8. Field names are case-insensitive, value types must match exactly, and unknown
 * fields are rejected.
 *
 * <p>Each schema is written as a sample JSON document. The sample value of a field defines the field's expected type.
 * In a schema, null matches any type and {@code *} matches any field name.
 */
final class Definitions {
    /** Legacy field names that Consul still accepts. */
    private static final Set<String> SNAKE_CASE = Set.of(
            "enable_tag_override",
            "tagged_addresses",
            "deregister_critical_service_after",
            "docker_container_id",
            "script_args",
            "service_id",
            "tls_skip_verify");

    private static final String ANY_NAME = "*";

    /** A duration is a string such as 10s or a number of nanoseconds. Consul ignores values of other types. */
    private static final String CHECK = """
            {"CheckID": "", "Name": "", "Status": "", "Notes": "", "HTTP": "", "Method": "", "Body": "", "TCP": "",
             "DockerContainerID": "", "Shell": "", "GRPC": "", "AliasNode": "", "AliasService": "", "ServiceID": "",
             "ProxyHTTP": "", "ProxyGRPC": "", "ScriptArgs": [""], "Args": [""], "Header": null,
             "TLSSkipVerify": true, "GRPCUseTLS": true,
             "OutputMaxSize": 0, "SuccessBeforePassing": 0, "FailuresBeforeCritical": 0,
             "Interval": null, "Timeout": null, "TTL": null, "DeregisterCriticalServiceAfter": null}""";

    /** The schema of a service registration. */
    private static final JsonNode SERVICE = example("""
            {"Kind": "", "ID": "", "Name": "", "Address": "", "Port": 0, "Token": "", "EnableTagOverride": true,
             "Tags": [""], "Meta": {"*": ""}, "TaggedAddresses": {"*": null}, "Proxy": null, "Connect": null,
             "Weights": {"Passing": 0, "Warning": 0}, "Check": %1$s, "Checks": [%1$s]}""".formatted(CHECK));

    /** The schema of a check update. */
    private static final JsonNode UPDATE = example("{\"Status\": \"\", \"Output\": \"\"}");

    private Definitions() {}

    private static JsonNode example(String json) {
        return DialectJson.object(json.getBytes(StandardCharsets.UTF_8));
    }

    /** @throws RejectedRequestException if the body is not a valid service registration */
    static JsonNode service(JsonNode body) {
        return read(SERVICE, "body", body);
    }

    /** @throws RejectedRequestException if the body is not a valid check update */
    static JsonNode update(JsonNode body) {
        return read(UPDATE, "body", body);
    }

    /** Validates a value, converts its field names to Consul's spelling, and drops null fields. */
    private static JsonNode read(JsonNode example, String field, JsonNode value) {
        return switch (example.getNodeType()) {
            case STRING -> requireValid(value.isString(), field, value, "a string");
            case BOOLEAN -> requireValid(value.isBoolean(), field, value, "true or false");
            case NUMBER -> requireValid(value.canConvertToLong(), field, value, "a whole number");
            case ARRAY -> list(example.path(0), field, requireValid(value.isArray(), field, value, "a list"));
            case OBJECT -> object(example, requireValid(value.isObject(), field, value, "an object"));
            default -> value;
        };
    }

    private static JsonNode requireValid(boolean isLegal, String field, JsonNode value, String rule) {
        if (!isLegal) {
            throw RejectedRequestException.invalid(field, value, rule);
        }
        return value;
    }

    private static JsonNode list(JsonNode element, String field, JsonNode value) {
        ArrayNode read = DialectJson.object().putArray(field);
        value.forEach(one -> read.add(read(element, field, one)));
        return read;
    }

    private static JsonNode object(JsonNode example, JsonNode value) {
        ObjectNode read = DialectJson.object();
        value.properties().forEach(entry -> {
            String key = entry.getKey();
            JsonNode given = entry.getValue();
            if (example.has(ANY_NAME)) {
                read.set(key, read(example.path(ANY_NAME), key, given.isNull() ? StringNode.valueOf("") : given));
            } else {
                String name = name(example, key, given);
                if (!given.isNull()) {
                    read.set(name, read(example.path(name), name, given));
                }
            }
        });
        return read;
    }

    private static String name(JsonNode example, String key, JsonNode value) {
        String plain = SNAKE_CASE.contains(key.toLowerCase(Locale.ROOT)) ? key.replace("_", "") : key;
        return example.propertyNames().stream()
                .filter(plain::equalsIgnoreCase)
                .findAny()
                .orElseThrow(() -> RejectedRequestException.invalid(key, value, "a field that Consul has"));
    }
}
