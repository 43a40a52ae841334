package io.rollcall.consul;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * Encodes metadata keys for Consul, which accepts only {@code A-Za-z0-9_-} and reserves the prefix {@code consul-}.
 * Valid keys are unchanged. An invalid character is replaced with its hexadecimal code point, enclosed in {@code _x}
 * and {@code _}. For example, {@code port.grpc} becomes {@code port_x2E_grpc}. A literal {@code _x} becomes
 * {@code _x5F_x}, so the encoding is reversible.
 *
 * <p>Spring Boot Admin expects dashes in its Consul keys, so a key such as {@code management.port} becomes
 * {@code management-port}.
 */
final class MetaKey {
    /** The prefix of the keys that this backend uses internally. */
    static final String OWN_PREFIX = "rollcall-";

    /** The key that tells Spring Cloud clients to use TLS. */
    static final String SECURE = "secure";

    private static final String CONSULS_PREFIX = "consul-";
    private static final Map<String, String> ADMIN = Map.of(
            "health.path", "health-path",
            "management.address", "management-address",
            "management.context-path", "management-context-path",
            "management.port", "management-port",
            "management.scheme", "management-scheme");
    private static final Pattern ILLEGAL = Pattern.compile("[^A-Za-z0-9_-]|_(?=x)");
    private static final Pattern FIRST_OR_ILLEGAL = Pattern.compile("^.|" + ILLEGAL);
    private static final Pattern ENCODED = Pattern.compile("_x([0-9A-F]{1,6})_");

    private MetaKey() {}

    /** Returns whether a key is internal to this backend and is not instance metadata. */
    static boolean isOwn(String encoded) {
        return encoded.startsWith(OWN_PREFIX) || encoded.equals(SECURE);
    }

    static String encode(String key) {
        String dashed = ADMIN.get(key);
        if (dashed != null) {
            return dashed;
        }
        boolean reserved = key.startsWith(CONSULS_PREFIX) || isOwn(key) || ADMIN.containsValue(key);
        return (reserved ? FIRST_OR_ILLEGAL : ILLEGAL)
                .matcher(key)
                .replaceAll(match -> String.format("_x%X_", match.group().codePointAt(0)));
    }

    static String decode(String encoded) {
        for (Map.Entry<String, String> key : ADMIN.entrySet()) {
            if (key.getValue().equals(encoded)) {
                return key.getKey();
            }
        }
        return ENCODED.matcher(encoded).replaceAll(match -> {
            int character = Integer.parseInt(match.group(1), 16);
            String text = Character.isValidCodePoint(character) ? Character.toString(character) : match.group();
            return java.util.regex.Matcher.quoteReplacement(text);
        });
    }
}
