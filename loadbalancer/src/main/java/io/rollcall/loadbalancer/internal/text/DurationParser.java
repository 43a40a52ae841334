package io.rollcall.loadbalancer.internal.text;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the durations in rule files, registry URLs and command-line options. Each caller checks its own range. */
public final class DurationParser {
    private static final int MAX_LENGTH = 40;
    private static final Pattern SHORT_FORM = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?(?:ms|s|m|h))+");
    private static final Pattern PART = Pattern.compile("(\\d+)(?:\\.(\\d+))?(ms|s|m|h)");
    private static final Map<String, ChronoUnit> UNITS =
            Map.of("ms", ChronoUnit.MILLIS, "s", ChronoUnit.SECONDS, "m", ChronoUnit.MINUTES, "h", ChronoUnit.HOURS);

    private DurationParser() {}

    /**
     * Parses a short form such as {@code 500ms}, {@code 1.5s} or {@code 1m30s}, or an ISO 8601 duration such as
     * {@code PT10S}. Returns empty if {@code text} has neither form.
     */
    public static Optional<Duration> parse(String text) {
        if (text.length() <= MAX_LENGTH && SHORT_FORM.matcher(text).matches()) {
            return Optional.of(sumParts(PART.matcher(text)));
        }
        try {
            return Optional.of(Duration.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private static Duration sumParts(Matcher part) {
        Duration sum = Duration.ZERO;
        while (part.find()) {
            ChronoUnit unit = UNITS.getOrDefault(part.group(3), ChronoUnit.SECONDS);
            sum = sum.plus(Long.parseLong(part.group(1)), unit);
            if (part.group(2) != null) {
                double fraction = Double.parseDouble("0." + part.group(2));
                sum = sum.plusNanos(Math.round(unit.getDuration().toNanos() * fraction));
            }
        }
        return sum;
    }
}
