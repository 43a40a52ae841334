package io.rollcall.model.internal;

/**
 * Validates service names, instance ids and hosts. Each check returns its value, or throws an
 * {@link IllegalArgumentException}.
 */
public final class InstanceNames {
    private static final int MAX_NAME_LENGTH = 128;

    private InstanceNames() {}

    /** Validates a service name. Colons are allowed for Dubbo names, and {@code @} for Nacos names (group@@service). */
    public static String requireService(String value) {
        return requireName("service", value, "._-:@", "1 to 128 of A-Z a-z 0-9 . _ - : @, not . or ..");
    }

    public static String requireId(String value) {
        return requireName("id", value, "._-", "1 to 128 of A-Z a-z 0-9 . _ -, not . or ..");
    }

    /** Validates a name. {@code .} and {@code ..} are rejected because names appear in URL paths. */
    private static String requireName(String field, String value, String allowedSymbols, String rule) {
        boolean isValid =
                !value.isEmpty() && value.length() <= MAX_NAME_LENGTH && !value.equals(".") && !value.equals("..");
        for (int i = 0; isValid && i < value.length(); i++) {
            char c = value.charAt(i);
            isValid = (c < 0x80 && Character.isLetterOrDigit(c)) || allowedSymbols.indexOf(c) >= 0;
        }
        if (!isValid) {
            throw invalidValue(field, value, rule);
        }
        return value;
    }

    public static String requireHost(String value) {
        if (!HostRule.isValid(value)) {
            throw invalidValue(
                    "host",
                    value,
                    "a host name or an IP address, without brackets or scope; no unspecified, multicast or broadcast"
                            + " address");
        }
        return value;
    }

    /** Returns the exception for an invalid field of an instance. */
    public static IllegalArgumentException invalidValue(String field, String value, String rule) {
        return new IllegalArgumentException(field + ": " + displayText(value) + " (expected: " + rule + ")");
    }

    /** Truncates and sanitizes an untrusted value for use in a message. */
    private static String displayText(String value) {
        String excerpt = value.length() <= 64 ? value : value.substring(0, 64) + "…";
        return '"' + excerpt.replaceAll("[\\p{Cntrl}\\p{Cs}]", "?") + '"';
    }
}
