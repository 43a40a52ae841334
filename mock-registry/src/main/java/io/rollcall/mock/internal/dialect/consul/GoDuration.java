package io.rollcall.mock.internal.dialect.consul;

import io.rollcall.mock.instance.RejectedRequestException;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses Consul's Go-style durations, such as {@code 1m30s} or {@code 500ms}. */
final class GoDuration {
    private static final int MAX_LENGTH = 32;
    private static final Pattern PART = Pattern.compile("([0-9]{1,12})(?:\\.([0-9]{1,9}))?(ns|us|µs|ms|s|m|h)");
    private static final Map<String, Double> SECONDS_PER_UNIT =
            Map.of("ns", 1e-9, "us", 1e-6, "µs", 1e-6, "ms", 1e-3, "s", 1.0, "m", 60.0, "h", 3_600.0);

    private GoDuration() {}

    /** @throws RejectedRequestException if the string is not a valid duration */
    static Duration parse(String field, String text) {
        Matcher parts = PART.matcher(text);
        double seconds = 0;
        int end = 0;
        while (text.length() <= MAX_LENGTH && parts.find() && parts.start() == end) {
            String fraction = parts.group(2) == null ? "0" : parts.group(2);
            seconds += Double.parseDouble(parts.group(1) + "." + fraction)
                    * SECONDS_PER_UNIT.getOrDefault(parts.group(3), 0.0);
            end = parts.end();
        }
        if (end == 0 || end < text.length()) {
            throw RejectedRequestException.invalid(field, text, "a duration such as 10s, 1m30s or 500ms");
        }
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }
}
