package io.rollcall.rules;

import io.rollcall.rules.Tree.Entry;
import io.rollcall.rules.Tree.Mapping;
import io.rollcall.rules.Tree.Place;
import io.rollcall.rules.internal.Suggestion;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the entries of a mapping by key, and reports duplicate and unknown keys. This class is not thread-safe. */
final class Fields {
    private static final Pattern SIMPLE = Pattern.compile("[A-Za-z0-9_/-]+");

    private final Value owner;
    private final Map<String, Value> values = new LinkedHashMap<>();
    private final Map<String, Place> places = new LinkedHashMap<>();
    private final TreeSet<String> known = new TreeSet<>();
    private final TreeSet<String> rejectedKeys = new TreeSet<>();

    Fields(Value owner, Mapping mapping) {
        this.owner = owner;
        for (Entry entry : mapping.entries()) {
            String key = entry.key().text();
            Place before = places.putIfAbsent(key, entry.key().place());
            if (before == null) {
                values.put(key, new Value(entry.value(), pathOf(key), owner.problems()));
            } else {
                problem(
                        entry.key().place(),
                        key,
                        "exists twice (expected: once; the first is in line " + before.line() + ")");
            }
        }
    }

    Value owner() {
        return owner;
    }

    boolean has(String key) {
        known.add(key);
        return values.containsKey(key);
    }

    @Nullable
    Value get(String key) {
        known.add(key);
        return values.get(key);
    }

    /** Reads {@code key} if it exists. */
    Fields read(String key, Consumer<Value> reader) {
        Value value = get(key);
        if (value != null) {
            reader.accept(value);
        }
        return this;
    }

    /** Reads {@code key}, and reports a problem if it is missing. */
    Fields need(String key, Consumer<Value> reader) {
        if (!has(key)) {
            owner.problem("the key " + key + " is required");
        }
        return read(key, reader);
    }

    /** Reports a problem unless exactly one of the two keys exists. */
    Fields needEither(String one, String other) {
        if (has(one) == has(other)) {
            owner.problem("exactly one of the keys " + one + " and " + other + " is required");
        }
        return this;
    }

    /** Reports {@code key} as unsupported if it exists, with {@code why} as the reason. */
    Fields rejectKey(String key, String why) {
        Place place = places.get(key);
        rejectedKeys.add(key);
        if (place != null) {
            problem(place, key, "not supported: " + why);
        }
        return this;
    }

    void each(Value.FieldReader reader) {
        known.addAll(values.keySet());
        values.forEach(reader::read);
    }

    /** Reports a problem at the position of {@code key}. */
    void problemAt(String key, String message) {
        problem(places.getOrDefault(key, owner.place()), key, message);
    }

    void rejectUnknownKeys() {
        for (String key : values.keySet()) {
            if (!known.contains(key) && !rejectedKeys.contains(key)) {
                problem(
                        places.getOrDefault(key, Place.NONE),
                        key,
                        "unknown key (expected: one of " + known + Suggestion.of(key, known) + ")");
            }
        }
    }

    private void problem(Place place, String key, String message) {
        owner.problems().add(place, pathOf(key), message);
    }

    private String pathOf(String key) {
        String step = SIMPLE.matcher(key).matches() ? key : "[" + Problems.quote(key) + "]";
        return owner.path().isEmpty() || step.startsWith("[") ? owner.path() + step : owner.path() + "." + step;
    }
}
