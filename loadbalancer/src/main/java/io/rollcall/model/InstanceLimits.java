package io.rollcall.model;

import java.util.regex.Pattern;

/**
 * Validates the fields of an instance. The mock registry has its own copy of these limits. Tests compare both copies
 * with {@code mock-registry/contract/instance-limits.csv}.
 */
final class InstanceLimits {
    static final int MAX_WEIGHT = 10_000;
    static final int MAX_METADATA = 64;
    static final int MAX_KEY = 128;
    static final int MAX_VALUE = 1_024;

    private static final int MAX_NAME = 128;
    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,9}");
    private static final Pattern WEIGHT = Pattern.compile("0|[1-9][0-9]{0,4}");

    private InstanceLimits() {}

    /** Validates a service name. Colons are allowed for Dubbo names, and {@code @} for Nacos names (group@@service). */
    static String service(String value) {
        return name("service", value, "._-:@", "1 to 128 of A-Z a-z 0-9 . _ - : @, not . or ..");
    }

    static String id(String value) {
        return name("id", value, "._-", "1 to 128 of A-Z a-z 0-9 . _ -, not . or ..");
    }

    /** Validates a name. {@code .} and {@code ..} are rejected because names appear in URL paths. */
    private static String name(String field, String value, String signs, String rule) {
        boolean legal = !value.isEmpty() && value.length() <= MAX_NAME && !value.equals(".") && !value.equals("..");
        for (int i = 0; legal && i < value.length(); i++) {
            char c = value.charAt(i);
            legal = (c < 0x80 && Character.isLetterOrDigit(c)) || signs.indexOf(c) >= 0;
        }
        if (!legal) {
            throw invalidValue(field, value, rule);
        }
        return value;
    }

    static String host(String value) {
        if (!HostRule.isLegal(value)) {
            throw invalidValue(
                    "host",
                    value,
                    "a host name or an IP address, without brackets or scope; no unspecified, multicast or broadcast"
                            + " address");
        }
        return value;
    }

    static int port(String field, int value) {
        if (value < 1 || value > 65_535) {
            throw invalidValue(field, Integer.toString(value), "1 to 65535");
        }
        return value;
    }

    static int port(String field, String value) {
        if (!INTEGER.matcher(value).matches()) {
            throw invalidValue(field, value, "1 to 65535");
        }
        return port(field, Integer.parseInt(value));
    }

    static int weight(String value) {
        int weight = WEIGHT.matcher(value).matches() ? Integer.parseInt(value) : -1;
        if (weight < 0 || weight > MAX_WEIGHT) {
            throw invalidValue(Metadata.WEIGHT, value, "an integer from 0 to 10000");
        }
        return weight;
    }

    static long notNegative(String field, long value) {
        if (value < 0) {
            throw invalidValue(field, Long.toString(value), "at least 0");
        }
        return value;
    }

    static void entry(String key, String value) {
        if (key.isEmpty() || key.length() > MAX_KEY || isNotText(key)) {
            throw invalidValue(
                    "metadata key", key, "1 to 128 characters, none a control character or half a surrogate pair");
        }
        if (value.length() > MAX_VALUE || isNotText(value)) {
            throw invalidValue(
                    "metadata." + key,
                    value,
                    "at most 1024 characters, none a control character or half a surrogate pair");
        }
    }

    static IllegalArgumentException invalidValue(String field, String value, String rule) {
        return new IllegalArgumentException(field + ": " + displayText(value) + " (expected: " + rule + ")");
    }

    /** Returns whether the string has a control character or a lone surrogate, which UTF-8 cannot encode. */
    private static boolean isNotText(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean isPair = Character.isHighSurrogate(c)
                    && i + 1 < text.length()
                    && Character.isLowSurrogate(text.charAt(i + 1));
            if (Character.isISOControl(c) || (Character.isSurrogate(c) && !isPair)) {
                return true;
            }
            i += isPair ? 1 : 0;
        }
        return false;
    }

    /** Truncates and sanitizes an untrusted value for use in a message. */
    private static String displayText(String value) {
        String cut = value.length() <= 64 ? value : value.substring(0, 64) + "…";
        return '"' + cut.replaceAll("[\\p{Cntrl}\\p{Cs}]", "?") + '"';
    }
}
