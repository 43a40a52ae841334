package io.rollcall.rules;

import io.rollcall.loadbalancer.internal.text.DurationParser;
import java.time.Duration;
import java.util.Optional;

/** Parses the durations in a rule file. */
final class Durations {
    static final String RULE = "a duration such as 500ms, 10s, 1m30s or PT10S, at most 24h";

    private static final Duration MAX_DURATION = Duration.ofHours(24);

    private Durations() {}

    /** Parses {@code text}, and returns empty if it is not a duration from 0 to 24 hours. */
    static Optional<Duration> parse(String text) {
        return DurationParser.parse(text).filter(d -> !d.isNegative() && d.compareTo(MAX_DURATION) <= 0);
    }
}
