package io.rollcall.mock.internal.dialect;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.check.ClientText;
import io.rollcall.mock.internal.check.RegistryJson;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Lenient JSON helpers for the emulated Eureka, Consul and Nacos APIs. */
public final class DialectJson {
    private DialectJson() {}

    public static ObjectNode object() {
        return RegistryJson.MAPPER.createObjectNode();
    }

    /**
     * Parses a request body as a JSON object.
     *
     * @throws RejectedRequestException if the body is not a JSON object
     */
    public static ObjectNode parseObject(byte[] body) {
        if (parse(body).orElse(null) instanceof ObjectNode object) {
            return object;
        }
        throw RejectedRequestException.invalid(
                "body", "malformed", "one JSON object in UTF-8, at most " + ClientText.MAX_JSON_DEPTH + " levels deep");
    }

    /** Parses JSON, and returns an empty result if the input is malformed. */
    public static Optional<JsonNode> parse(byte[] text) {
        try {
            return Optional.of(RegistryJson.MAPPER.readTree(ClientText.decodeUtf8(text)));
        } catch (JacksonException | CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /** Returns a scalar field as a string, or {@code defaultValue} if the field is missing, null or not a scalar. */
    public static String text(JsonNode object, String field, String defaultValue) {
        JsonNode value = object.path(field);
        return value.isValueNode() && !value.isNull() ? value.asString(defaultValue) : defaultValue;
    }

    /**
     * Returns a numeric field truncated to an integer, or {@code defaultValue} if the field is not a number.
     *
     * @throws RejectedRequestException if the value exceeds 32 bits or is an array or object
     */
    public static int integer(JsonNode object, String field, int defaultValue) {
        JsonNode value = object.path(field);
        if (value.isContainer() || Math.abs(value.asDouble(0)) > Integer.MAX_VALUE) {
            throw RejectedRequestException.invalid(field, value, "a 32-bit number");
        }
        return (int) value.asDouble(defaultValue);
    }

    public static byte[] bytes(JsonNode node) {
        return RegistryJson.MAPPER.writeValueAsBytes(node);
    }

    /** Creates a reply that streams its JSON, which avoids building a JSON tree in memory for long lists. */
    public static Reply streamingReply(Consumer<JsonGenerator> content) {
        return Reply.list("application/json", out -> {
            try (JsonGenerator json = RegistryJson.MAPPER.createGenerator(out)) {
                content.accept(json);
            }
        });
    }

    /** Creates a reply that streams a JSON array. */
    public static Reply arrayReply(Iterable<? extends JsonNode> nodes) {
        return streamingReply(json -> {
            json.writeStartArray();
            nodes.forEach(json::writeTree);
            json.writeEndArray();
        });
    }
}
