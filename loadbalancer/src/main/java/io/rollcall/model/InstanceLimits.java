package io.rollcall.model;

import static io.rollcall.model.internal.InstanceNames.invalidValue;

import java.util.regex.Pattern;

/**
 * Validates the fields of an instance. The mock registry has its own copy of these limits. Tests compare both copies
 * with {@code mock-registry/contract/instance-limits.csv}.
 */
final class InstanceLimits {
    static final int MAX_WEIGHT = 10_000;
    static final int MAX_METADATA = 64;
    static final int MAX_KEY_LENGTH = 128;
    static final int MAX_VALUE_LENGTH = 1_024;

    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,9}");
    private static final Pattern WEIGHT = Pattern.compile("0|[1-9][0-9]{0,4}");

    private InstanceLimits() {}

    static int requirePort(String field, int value) {
        if (value < 1 || value > 65_535) {
            throw invalidValue(field, Integer.toString(value), "1 to 65535");
        }
        return value;
    }

    static int parsePort(String field, String value) {
        if (!INTEGER.matcher(value).matches()) {
            throw invalidValue(field, value, "1 to 65535");
        }
        return requirePort(field, Integer.parseInt(value));
    }

    static int parseWeight(String value) {
        int weight = WEIGHT.matcher(value).matches() ? Integer.parseInt(value) : -1;
        if (weight < 0 || weight > MAX_WEIGHT) {
            throw invalidValue(Metadata.WEIGHT, value, "an integer from 0 to 10000");
        }
        return weight;
    }

    static long requireNonNegative(String field, long value) {
        if (value < 0) {
            throw invalidValue(field, Long.toString(value), "at least 0");
        }
        return value;
    }

    static void requireEntry(String key, String value) {
        if (key.isEmpty() || key.length() > MAX_KEY_LENGTH || hasInvalidCharacter(key)) {
            throw invalidValue(
                    "metadata key", key, "1 to 128 characters, none a control character or half a surrogate pair");
        }
        if (value.length() > MAX_VALUE_LENGTH || hasInvalidCharacter(value)) {
            throw invalidValue(
                    "metadata." + key,
                    Metadata.maskSecret(key, value),
                    "at most 1024 characters, none a control character or half a surrogate pair");
        }
    }

    /** Returns whether the string has a control character or a lone surrogate, which UTF-8 cannot encode. */
    private static boolean hasInvalidCharacter(String text) {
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
}
