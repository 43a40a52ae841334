package io.rollcall.mock.dialects.real;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Generates copies of a JSON object, each with one field changed in a way that clients get wrong. */
final class Variants {
    private static final int LONG_STRING_LENGTH = 600;

    private final ObjectNode original;
    private final Map<String, ObjectNode> byDescription = new LinkedHashMap<>();

    private Variants(ObjectNode original) {
        this.original = original;
    }

    /** Returns the variants, keyed by a description of the change. */
    static Map<String, ObjectNode> of(ObjectNode original) {
        Variants variants = new Variants(original);
        variants.byDescription.put("as it is", original);
        variants.addFor("");
        return variants.byDescription;
    }

    private void addFor(String path) {
        add(path, "has a field more", object -> object.put("Surplus", 1));
        ((ObjectNode) original.at(path)).properties().forEach(field -> {
            String name = field.getKey();
            JsonNode value = field.getValue();
            String fieldPath = path + "/" + name;
            add(path, name + " is missing", object -> object.remove(name));
            add(path, name + " is null", object -> object.putNull(name));
            add(path, name + " has another case", object -> object.set(otherCase(name), object.remove(name)));
            add(path, name + " is a list", object -> object.putArray(name).add("one"));
            if (value instanceof ObjectNode) {
                add(path, name + " is a text", object -> object.put(name, "text"));
                add(path, name + " is empty", object -> object.putObject(name));
                addFor(fieldPath);
            } else if (value.isNumber()) {
                add(path, name + " is in quotes", object -> object.put(name, value.asString()));
                add(path, name + " is a text", object -> object.put(name, "text"));
                for (double bound : List.of(-1.0, 0.0, 0.001, 65_535.0, 65_536.0, 1e12)) {
                    add(path, name + " is " + bound, object -> putNumber(object, name, bound));
                }
            } else if (value.isBoolean()) {
                add(path, name + " is in quotes", object -> object.put(name, value.asString()));
                add(path, name + " is the opposite", object -> object.put(name, !value.asBoolean()));
            } else if (value.isString()) {
                add(path, name + " is a number", object -> object.put(name, 7));
                add(path, name + " is empty", object -> object.put(name, ""));
                add(path, name + " has a dot and spaces", object -> object.put(name, "a. b"));
                add(path, name + " is long", object -> object.put(name, "x".repeat(LONG_STRING_LENGTH)));
            }
        });
    }

    private static void putNumber(ObjectNode object, String name, double value) {
        if (value == Math.rint(value)) {
            object.put(name, (long) value);
        } else {
            object.put(name, value);
        }
    }

    private static String otherCase(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.equals(name) ? name.toUpperCase(Locale.ROOT) : lower;
    }

    private interface Change {
        void apply(ObjectNode object);
    }

    private void add(String path, String description, Change change) {
        ObjectNode copy = original.deepCopy();
        change.apply((ObjectNode) copy.at(path));
        byDescription.put((path + " " + description).strip(), copy);
    }
}
