package io.rollcall.spring.propagation;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Parses a W3C baggage header, such as {@code x-lane=pr-417,user=a%20b;property}. */
final class Baggage {
    static final String HEADER = "baggage";

    private Baggage() {}

    /** Returns the decoded value of the entry {@code name}, or null if the entry is missing or malformed. */
    static @Nullable String entry(@Nullable String baggage, String name) {
        if (baggage == null) {
            return null;
        }
        return Arrays.stream(baggage.split(","))
                .map(entry -> entry.split(";", 2)[0].split("=", 2))
                .filter(entry -> entry.length == 2 && entry[0].strip().equalsIgnoreCase(name))
                .findFirst()
                .map(entry -> percentDecode(entry[1].strip()))
                .orElse(null);
    }

    private static @Nullable String percentDecode(String value) {
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
