package io.rollcall.mock.internal.http;

import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.check.ClientText;
import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.rollcall.mock.internal.store.InstanceStore;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Parses JSON request bodies, without the mapper of {@code RegistryJson}. Unknown fields are ignored, and fields of the
 * wrong type are rejected. Immutable.
 */
public final class JsonReader {
    private static final int MAX_DISPLAY_LENGTH = 200;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(ClientText.JSON_LIMITS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /**
     * The body of a heartbeat request.
     *
     * @param status the reported status, or null if absent
     * @param generation the reported generation, or {@link InstanceStore#ANY_GENERATION} if absent
     */
    public record Heartbeat(@Nullable RegisteredStatus status, long generation) {}

    public RegistrationRequest readRegistration(byte[] body) {
        JsonNode json = parseObject(body);
        RegistrationRequest.Builder builder = RegistrationRequest.of(
                        requireText(json, "serviceName"), requireText(json, "ip"), readPort(json))
                .id(readString(json, "instanceId"))
                .secure(readBoolean(json, "secure"))
                .timestamp(readNumber(json, "timestamp"));
        RegisteredStatus status = parseStatus(readString(json, "status"));
        if (status != null) {
            builder.status(status);
        }
        Long generation = readNumber(json, "generation");
        if (generation != null) {
            builder.generation(generation);
        }
        readMetadata(json, builder);
        return builder.build();
    }

    public Heartbeat readHeartbeat(byte[] body) {
        if (body.length == 0) {
            return new Heartbeat(null, InstanceStore.ANY_GENERATION);
        }
        JsonNode json = parseObject(body);
        readNumber(json, "timestamp");
        Long generation = readNumber(json, "generation");
        return new Heartbeat(
                parseStatus(readString(json, "status")),
                generation == null ? InstanceStore.ANY_GENERATION : generation);
    }

    /** Parses the instances in a batched heartbeat. */
    public List<HeartbeatGroups.Member> readHeartbeats(byte[] body) {
        JsonNode heartbeats = parseObject(body).path("heartbeats");
        if (!heartbeats.isArray()) {
            throw RejectedRequestException.invalid(
                    "heartbeats", heartbeats.isMissingNode() ? null : heartbeats, "an array");
        }
        List<HeartbeatGroups.Member> members = new ArrayList<>();
        for (JsonNode json : heartbeats) {
            Long generation = readNumber(json, "generation");
            members.add(new HeartbeatGroups.Member(
                    InstanceValidator.service("serviceName", requireText(json, "serviceName")),
                    InstanceValidator.id("instanceId", requireText(json, "instanceId")),
                    generation == null ? InstanceStore.ANY_GENERATION : generation));
        }
        return List.copyOf(members);
    }

    /** Parses a status name. Returns null if the name is null. */
    public static @Nullable RegisteredStatus parseStatus(@Nullable String name) {
        if (name == null) {
            return null;
        }
        return Arrays.stream(RegisteredStatus.values())
                .filter(status -> status.name().equals(name))
                .findAny()
                .orElseThrow(() -> RejectedRequestException.invalid("status", name, "STARTING, UP, DRAINING or DOWN"));
    }

    private JsonNode parseObject(byte[] body) {
        JsonNode json;
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), ClientText.decodeUtf8(body))) {
            json = parser.nextToken() == null ? null : readValue(parser);
            if (parser.nextToken() != null) {
                throw new StreamReadException(parser, "unexpected content after the JSON value");
            }
        } catch (CharacterCodingException e) {
            throw malformedBody("is not in UTF-8");
        } catch (JacksonException e) {
            throw malformedBody(describeFailure(e));
        }
        if (json == null || !json.isObject()) {
            throw malformedBody(json == null ? "is empty" : "is " + json.getNodeType());
        }
        return json;
    }

    /** Reads the value that starts at the parser's current token. */
    private static JsonNode readValue(JsonParser parser) {
        if (parser.isExpectedStartObjectToken()) {
            ObjectNode object = NODES.objectNode();
            while (parser.nextValue() != JsonToken.END_OBJECT) {
                object.set(parser.currentName(), readValue(parser));
            }
            return object;
        }
        if (parser.isExpectedStartArrayToken()) {
            ArrayNode array = NODES.arrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(readValue(parser));
            }
            return array;
        }
        // Numbers in metadata keep their spelling, so that version 1.10 does not become 1.1.
        var parent = parser.streamReadContext().getParent();
        if (parser.currentToken().isNumeric() && parent != null && "metadata".equals(parent.currentName())) {
            return NODES.stringNode(parser.getString());
        }
        return switch (parser.currentToken()) {
            case VALUE_STRING -> NODES.stringNode(parser.getString());
            case VALUE_NUMBER_INT -> NODES.numberNode(parser.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            default -> NODES.nullNode();
        };
    }

    private static ProblemException malformedBody(String description) {
        return new ProblemException(
                Kind.MALFORMED_JSON,
                "body: " + description + " (expected: one JSON object, each field once, at most "
                        + ClientText.MAX_JSON_DEPTH + " levels deep)",
                "Send the JSON object that /openapi.yaml describes.");
    }

    private static String describeFailure(JacksonException failure) {
        var location = failure.getLocation();
        return ClientText.displayText(String.valueOf(failure.getOriginalMessage()), MAX_DISPLAY_LENGTH)
                + (location == null ? "" : " at line " + location.getLineNr() + ", column " + location.getColumnNr());
    }

    private static String requireText(JsonNode json, String field) {
        String text = readString(json, field);
        if (text == null) {
            throw RejectedRequestException.invalid(field, null, "a string");
        }
        return text;
    }

    /** Returns the value of a field, or null if the field is absent or null. */
    private static @Nullable JsonNode readOptional(JsonNode json, String field, Predicate<JsonNode> type, String rule) {
        JsonNode value = json.get(field);
        if (value == null || value.isNull()) {
            return null;
        }
        if (!type.test(value)) {
            throw RejectedRequestException.invalid(field, value, rule);
        }
        return value;
    }

    private static @Nullable String readString(JsonNode json, String field) {
        JsonNode value = readOptional(json, field, JsonNode::isString, "a string");
        return value == null ? null : value.stringValue();
    }

    private static boolean readBoolean(JsonNode json, String field) {
        JsonNode value = readOptional(json, field, JsonNode::isBoolean, "true or false");
        return value != null && value.booleanValue();
    }

    private static int readPort(JsonNode json) {
        JsonNode port = json.get("port");
        if (port == null || !port.isIntegralNumber() || !port.canConvertToLong()) {
            throw RejectedRequestException.invalid("port", port, "1 to 65535");
        }
        return InstanceValidator.port(port.longValue());
    }

    private static @Nullable Long readNumber(JsonNode json, String field) {
        JsonNode value = readOptional(json, field, JsonReader::isNonNegativeLong, "a whole number, at least 0");
        return value == null ? null : value.longValue();
    }

    private static boolean isNonNegativeLong(JsonNode value) {
        return value.isIntegralNumber() && value.canConvertToLong() && value.longValue() >= 0;
    }

    private static void readMetadata(JsonNode json, RegistrationRequest.Builder builder) {
        JsonNode metadata =
                readOptional(json, "metadata", JsonNode::isObject, "an object of strings, numbers and booleans");
        if (metadata == null) {
            return;
        }
        metadata.forEachEntry((key, value) -> {
            InstanceValidator.metadataKey(key);
            if (value.isContainer() || value.isNull()) {
                throw RejectedRequestException.invalid("metadata." + key, value, "a string, a number or a boolean");
            }
            builder.metadata(key, value.asString());
        });
    }
}
