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
    static final String INTERNAL_PREFIX = "rollcall-";

    /** The key that tells Spring Cloud clients to use TLS. */
    static final String SECURE = "secure";

    private static final String RESERVED_PREFIX = "consul-";
    private static final Map<String, String> BOOT_ADMIN_KEYS = Map.of(
            "health.path", "health-path",
            "management.address", "management-address",
            "management.context-path", "management-context-path",
            "management.port", "management-port",
            "management.scheme", "management-scheme");
    private static final Pattern INVALID_CHAR = Pattern.compile("[^A-Za-z0-9_-]|_(?=x)");
    private static final Pattern FIRST_OR_INVALID_CHAR = Pattern.compile("^.|" + INVALID_CHAR);
    private static final Pattern ESCAPE_SEQUENCE = Pattern.compile("_x([0-9A-F]{1,6})_");

    private MetaKey() {}

    /** Returns whether a key is internal to this backend and is not instance metadata. */
    static boolean isInternal(String encodedKey) {
        return encodedKey.startsWith(INTERNAL_PREFIX) || encodedKey.equals(SECURE);
    }

    static String encode(String key) {
        String dashedKey = BOOT_ADMIN_KEYS.get(key);
        if (dashedKey != null) {
            return dashedKey;
        }
        boolean reserved = key.startsWith(RESERVED_PREFIX) || isInternal(key) || BOOT_ADMIN_KEYS.containsValue(key);
        return (reserved ? FIRST_OR_INVALID_CHAR : INVALID_CHAR)
                .matcher(key)
                .replaceAll(match -> String.format("_x%X_", match.group().codePointAt(0)));
    }

    static String decode(String encodedKey) {
        for (Map.Entry<String, String> key : BOOT_ADMIN_KEYS.entrySet()) {
            if (key.getValue().equals(encodedKey)) {
                return key.getKey();
            }
        }
        return ESCAPE_SEQUENCE.matcher(encodedKey).replaceAll(match -> {
            int codePoint = Integer.parseInt(match.group(1), 16);
            String text = Character.isValidCodePoint(codePoint) ? Character.toString(codePoint) : match.group();
            return java.util.regex.Matcher.quoteReplacement(text);
        });
    }
}
