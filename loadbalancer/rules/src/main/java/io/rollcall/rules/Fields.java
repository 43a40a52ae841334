package io.rollcall.rules;

import io.rollcall.rules.Tree.Entry;
import io.rollcall.rules.Tree.Mapping;
import io.rollcall.rules.Tree.Place;
import io.rollcall.rules.internal.Suggestion;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads the entries of a mapping by key, and reports duplicate and unknown keys. This class is not thread-safe. */
final class Fields {
    private static final Pattern SIMPLE_KEY = Pattern.compile("[A-Za-z0-9_/-]+");

    private final Value owner;
    private final Map<String, Value> values = new LinkedHashMap<>();
    private final Map<String, Place> places = new LinkedHashMap<>();
    private final TreeSet<String> knownKeys = new TreeSet<>();
    private final TreeSet<String> rejectedKeys = new TreeSet<>();

    Fields(Value owner, Mapping mapping) {
        this.owner = owner;
        for (Entry entry : mapping.entries()) {
            String key = entry.key().text();
            Place firstPlace = places.putIfAbsent(key, entry.key().place());
            if (firstPlace == null) {
                values.put(key, new Value(entry.value(), pathOf(key), owner.problems()));
            } else {
                reportProblem(
                        entry.key().place(),
                        key,
                        "exists twice (expected: once; the first is in line " + firstPlace.line() + ")");
            }
        }
    }

    Value owner() {
        return owner;
    }

    boolean has(String key) {
        knownKeys.add(key);
        return values.containsKey(key);
    }

    /** Returns the value of {@code key} if it exists. */
    Optional<Value> find(String key) {
        knownKeys.add(key);
        return Optional.ofNullable(values.get(key));
    }

    /** Returns the value of {@code key}, and reports a problem if it is missing. */
    Optional<Value> require(String key) {
        if (!has(key)) {
            owner.reportProblem("the key " + key + " is required");
        }
        return find(key);
    }

    /** Accepts {@code key} without reading its value. */
    Fields skip(String key) {
        knownKeys.add(key);
        return this;
    }

    /** Reads {@code key} if it exists. */
    Fields read(String key, Consumer<Value> reader) {
        find(key).ifPresent(reader);
        return this;
    }

    /** Reads {@code key} as a mapping with fixed keys, if {@code key} exists. */
    Fields readMapping(String key, Consumer<Fields> reader) {
        return read(key, value -> value.fields(reader));
    }

    /** Reads {@code key}, and reports a problem if it is missing. */
    Fields require(String key, Consumer<Value> reader) {
        require(key).ifPresent(reader);
        return this;
    }

    /** Reports a problem unless exactly one of the two keys exists. */
    Fields requireOneOf(String firstKey, String secondKey) {
        if (has(firstKey) == has(secondKey)) {
            owner.reportProblem("exactly one of the keys " + firstKey + " and " + secondKey + " is required");
        }
        return this;
    }

    /** Reports {@code key} as unsupported if it exists, with {@code reason} as the reason. */
    Fields rejectKey(String key, String reason) {
        Place place = places.get(key);
        rejectedKeys.add(key);
        if (place != null) {
            reportProblem(place, key, "not supported: " + reason);
        }
        return this;
    }

    Map<String, Value> values() {
        return values;
    }

    void reportProblemAt(String key, String message) {
        reportProblem(places.getOrDefault(key, owner.place()), key, message);
    }

    void rejectUnknownKeys() {
        for (String key : values.keySet()) {
            if (!knownKeys.contains(key) && !rejectedKeys.contains(key)) {
                reportProblem(
                        places.getOrDefault(key, Place.NONE),
                        key,
                        "unknown key (expected: one of " + knownKeys + Suggestion.of(key, knownKeys) + ")");
            }
        }
    }

    private void reportProblem(Place place, String key, String message) {
        owner.problems().add(place, pathOf(key), message);
    }

    private String pathOf(String key) {
        String segment = SIMPLE_KEY.matcher(key).matches() ? key : "[" + Problems.quote(key) + "]";
        return owner.path().isEmpty() || segment.startsWith("[")
                ? owner.path() + segment
                : owner.path() + "." + segment;
    }
}
