package io.rollcall.mock.internal.http;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Parses JSON into a tree without Jackson's mapper. The mapper loads about 800 classes on first use, which would slow
 * down every test run.
 */
final class JsonTree {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private JsonTree() {}

    /** Parses a single JSON value. Returns a missing node if the input is empty. */
    static JsonNode read(JsonParser text) {
        if (text.nextToken() == null) {
            return MissingNode.getInstance();
        }
        JsonNode value = value(text);
        if (text.nextToken() != null) {
            throw new StreamReadException(text, "unexpected content after the JSON value");
        }
        return value;
    }

    private static JsonNode value(JsonParser at) {
        return switch (at.currentToken()) {
            case START_OBJECT -> object(at);
            case START_ARRAY -> array(at);
            case VALUE_STRING -> NODES.stringNode(at.getString());
            case VALUE_NUMBER_INT ->
                isMetadata(at) ? NODES.stringNode(at.getString()) : NODES.numberNode(at.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT ->
                isMetadata(at) ? NODES.stringNode(at.getString()) : NODES.numberNode(at.getDoubleValue());
            case VALUE_TRUE -> NODES.booleanNode(true);
            case VALUE_FALSE -> NODES.booleanNode(false);
            default -> NODES.nullNode();
        };
    }

    /** Numbers in metadata keep their original spelling, so that version 1.10 does not become 1.1. */
    private static boolean isMetadata(JsonParser at) {
        TokenStreamContext parent = at.streamReadContext().getParent();
        return parent != null && "metadata".equals(parent.currentName());
    }

    private static ObjectNode object(JsonParser at) {
        ObjectNode object = NODES.objectNode();
        while (at.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = at.currentName();
            at.nextToken();
            object.set(name, value(at));
        }
        return object;
    }

    private static ArrayNode array(JsonParser at) {
        ArrayNode array = NODES.arrayNode();
        while (at.nextToken() != JsonToken.END_ARRAY) {
            array.add(value(at));
        }
        return array;
    }
}
