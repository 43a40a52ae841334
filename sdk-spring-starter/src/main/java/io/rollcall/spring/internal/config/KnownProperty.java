package io.rollcall.spring.internal.config;

import io.rollcall.rules.internal.Suggestion;
import io.rollcall.spring.RollcallProperties;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * A valid {@code rollcall.*} property name. Each element of the name refers to a record component, a map entry or a
 * list item.
 *
 * @param name the property name in its canonical form
 * @param type the type of the value, which is a record if the property has nested properties
 */
record KnownProperty(ConfigurationPropertyName name, Type type) {
    private static final KnownProperty ROOT =
            new KnownProperty(ConfigurationPropertyName.of("rollcall"), RollcallProperties.class);

    /** Returns the longest valid prefix of {@code key}. For a valid key, the result is the whole key. */
    static KnownProperty longestPrefixOf(ConfigurationPropertyName key) {
        KnownProperty known = ROOT;
        for (KnownProperty next = known; next != null; next = known.next(key)) {
            known = next;
        }
        return known;
    }

    int length() {
        return name.getNumberOfElements();
    }

    /** Extends this prefix by the next element of {@code key}. Returns null if that element is missing or unknown. */
    private @Nullable KnownProperty next(ConfigurationPropertyName key) {
        if (length() == key.getNumberOfElements()) {
            return null;
        }
        if (type instanceof ParameterizedType entries) {
            Type[] types = entries.getActualTypeArguments();
            Type entry = types[types.length - 1];
            // A key in a map of simple values may contain dots. Keep the map type, so that further name elements are
            // accepted as part of the key.
            return new KnownProperty(name.append(key.subName(length()).chop(1)), isRecord(entry) ? entry : type);
        }
        String part = key.getElement(length(), Form.UNIFORM);
        return parts().filter(known -> known.getName().equalsIgnoreCase(part))
                .findFirst()
                .map(this::below)
                .orElse(null);
    }

    /**
     * Suggests a valid property for a misspelled {@code key} that starts with this prefix. This method first looks for
     * a similar name directly under this prefix. If there is none, the method looks in all of {@code rollcall.*} for a
     * property with the same last name element as {@code key}.
     */
    Optional<ConfigurationPropertyName> nearest(ConfigurationPropertyName key) {
        Map<String, KnownProperty> siblings =
                parts().map(this::below).collect(Collectors.toMap(KnownProperty::last, Function.identity()));
        String last = key.getLastElement(Form.UNIFORM);
        return Suggestion.nearest(key.getElement(length(), Form.UNIFORM), siblings.keySet())
                .map(siblings::get)
                .or(() -> ROOT.all()
                        .filter(known -> known.last().equals(last))
                        .min(Comparator.comparingInt(KnownProperty::length)))
                .map(KnownProperty::name);
    }

    private Stream<KnownProperty> all() {
        return parts().map(this::below).flatMap(key -> Stream.concat(Stream.of(key), key.all()));
    }

    private Stream<RecordComponent> parts() {
        return isRecord(type) ? Arrays.stream(((Class<?>) type).getRecordComponents()) : Stream.empty();
    }

    private KnownProperty below(RecordComponent part) {
        return new KnownProperty(
                name.append(DataObjectPropertyName.toDashedForm(part.getName())), part.getGenericType());
    }

    private static boolean isRecord(Type type) {
        return type instanceof Class<?> plain && plain.isRecord();
    }

    private String last() {
        return name.getLastElement(Form.UNIFORM);
    }
}
