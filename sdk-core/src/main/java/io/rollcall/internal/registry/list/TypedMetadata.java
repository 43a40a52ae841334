package io.rollcall.internal.registry.list;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Collects the metadata that a person has typed, and reads it as meant. A slip such as {@code {env:staging}} or
 * {@code ?Env=staging} would otherwise be another key, and the instance would get the calls of all environments.
 */
final class TypedMetadata {
    private static final String OWN_KEYS = "(?i)(env|lane|zone|version|weight)";
    private static final Pattern OWN_KEY = Pattern.compile(OWN_KEYS);
    /** Matches where a separator is missing or wrong, as in {@code zone=a,env=staging} or {@code env staging}. */
    private static final Pattern MERGED_ENTRIES =
            Pattern.compile(OWN_KEYS + "([\\s:][^=]+=.*|=.*[\\s,;?]" + OWN_KEYS + "\\s*[:=].*)");

    private final Map<String, String> entries = new LinkedHashMap<>();

    /** Adds an entry, or throws an {@link IllegalArgumentException} if it is ambiguous. */
    void add(String typedKey, String typedValue) {
        String[] parts = typedValue.isEmpty() ? typedKey.split("\\s*[:=]\\s*", 2) : new String[] {typedKey};
        String key = parts[0].strip();
        String value = parts.length == 2 ? parts[1] : typedValue;
        if (OWN_KEY.matcher(key).matches()) {
            value = value.strip();
            // The key also stays as it was typed, because a route may select by it.
            put(key.toLowerCase(Locale.ROOT), value);
        }
        if (MERGED_ENTRIES.matcher(key + "=" + value).matches()) {
            throw new IllegalArgumentException("metadata." + key
                    + ": a separator is missing (expected: {env: prod, zone: a}, or ?env=prod&zone=a in an address)");
        }
        put(key, value);
    }

    private void put(String key, String value) {
        if (!value.equals(entries.computeIfAbsent(key, _ -> value))) {
            throw new IllegalArgumentException(key + ": several values (expected: one)");
        }
    }

    Map<String, String> entries() {
        return entries;
    }
}
