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
    private static final Set<String> SNAKE_CASE_FIELDS = Set.of(
            "enable_tag_override",
            "tagged_addresses",
            "deregister_critical_service_after",
            "docker_container_id",
            "script_args",
            "service_id",
            "tls_skip_verify");

    private static final String ANY_NAME = "*";

    /** A duration is a string such as 10s or a number of nanoseconds. Consul ignores values of other types. */
    private static final String CHECK_SCHEMA = """
            {"CheckID": "", "Name": "", "Status": "", "Notes": "", "HTTP": "", "Method": "", "Body": "", "TCP": "",
             "DockerContainerID": "", "Shell": "", "GRPC": "", "AliasNode": "", "AliasService": "", "ServiceID": "",
             "ProxyHTTP": "", "ProxyGRPC": "", "ScriptArgs": [""], "Args": [""], "Header": null,
             "TLSSkipVerify": true, "GRPCUseTLS": true,
             "OutputMaxSize": 0, "SuccessBeforePassing": 0, "FailuresBeforeCritical": 0,
             "Interval": null, "Timeout": null, "TTL": null, "DeregisterCriticalServiceAfter": null}""";

    /** The schema of a service registration. */
    private static final JsonNode SERVICE_SCHEMA = parseSchema("""
            {"Kind": "", "ID": "", "Name": "", "Address": "", "Port": 0, "Token": "", "EnableTagOverride": true,
             "Tags": [""], "Meta": {"*": ""}, "TaggedAddresses": {"*": null}, "Proxy": null, "Connect": null,
             "Weights": {"Passing": 0, "Warning": 0}, "Check": %1$s, "Checks": [%1$s]}""".formatted(CHECK_SCHEMA));

    /** The schema of a check update. */
    private static final JsonNode UPDATE_SCHEMA = parseSchema("{\"Status\": \"\", \"Output\": \"\"}");

    private Definitions() {}

    private static JsonNode parseSchema(String json) {
        return DialectJson.parseObject(json.getBytes(StandardCharsets.UTF_8));
    }

    /** @throws RejectedRequestException if the body is not a valid service registration */
    static JsonNode readService(JsonNode body) {
        return read(SERVICE_SCHEMA, "body", body);
    }

    /** @throws RejectedRequestException if the body is not a valid check update */
    static JsonNode readUpdate(JsonNode body) {
        return read(UPDATE_SCHEMA, "body", body);
    }

    /** Validates a value, converts its field names to Consul's spelling, and drops null fields. */
    private static JsonNode read(JsonNode schema, String field, JsonNode value) {
        return switch (schema.getNodeType()) {
            case STRING -> requireValid(value.isString(), field, value, "a string");
            case BOOLEAN -> requireValid(value.isBoolean(), field, value, "true or false");
            case NUMBER -> requireValid(value.canConvertToLong(), field, value, "a whole number");
            case ARRAY -> readArray(schema.path(0), field, requireValid(value.isArray(), field, value, "a list"));
            case OBJECT -> readObject(schema, requireValid(value.isObject(), field, value, "an object"));
            default -> value;
        };
    }

    private static JsonNode requireValid(boolean isValid, String field, JsonNode value, String rule) {
        if (!isValid) {
            throw RejectedRequestException.invalid(field, value, rule);
        }
        return value;
    }

    private static JsonNode readArray(JsonNode elementSchema, String field, JsonNode value) {
        ArrayNode result = DialectJson.object().putArray(field);
        value.forEach(element -> result.add(read(elementSchema, field, element)));
        return result;
    }

    private static JsonNode readObject(JsonNode schema, JsonNode value) {
        ObjectNode result = DialectJson.object();
        value.properties().forEach(entry -> {
            String key = entry.getKey();
            JsonNode fieldValue = entry.getValue();
            if (schema.has(ANY_NAME)) {
                result.set(
                        key,
                        read(schema.path(ANY_NAME), key, fieldValue.isNull() ? StringNode.valueOf("") : fieldValue));
            } else {
                String name = canonicalName(schema, key, fieldValue);
                if (!fieldValue.isNull()) {
                    result.set(name, read(schema.path(name), name, fieldValue));
                }
            }
        });
        return result;
    }

    private static String canonicalName(JsonNode schema, String key, JsonNode value) {
        String normalizedKey = SNAKE_CASE_FIELDS.contains(key.toLowerCase(Locale.ROOT)) ? key.replace("_", "") : key;
        return schema.propertyNames().stream()
                .filter(normalizedKey::equalsIgnoreCase)
                .findAny()
                .orElseThrow(() -> RejectedRequestException.invalid(key, value, "a field that Consul has"));
    }
}
