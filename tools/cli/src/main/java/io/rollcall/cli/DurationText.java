package io.rollcall.cli;

import io.rollcall.loadbalancer.internal.text.DurationParser;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations such as {@code 500ms}, {@code 30s}, {@code 5m}, or ISO 8601 ({@code PT30S}). */
final class DurationText implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        // As a fallback, accept ISO 8601 durations without the PT prefix, such as 30S.
        return DurationParser.parse(text)
                .or(() -> DurationParser.parse("PT" + text).filter(duration -> Character.isDigit(text.charAt(0))))
                .orElseThrow(() -> new TypeConversionException("\"" + text + "\" (expected: 500ms, 30s, 5m or PT30S)"));
    }
}
