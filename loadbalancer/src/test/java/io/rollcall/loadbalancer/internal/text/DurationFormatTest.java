package io.rollcall.loadbalancer.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationFormatTest {
    @ParameterizedTest
    @CsvSource({"PT0S, 0ms", "PT0.3S, 300ms", "PT2S, 2s", "PT1.500000123S, 1.5s", "PT90S, 1m30s", "P2D, 48h"})
    void writesShortFormThatParserReads(Duration duration, String expected) {
        assertThat(DurationFormat.of(duration)).isEqualTo(expected);
        assertThat(DurationParser.parse(expected)).contains(Duration.ofMillis(duration.toMillis()));
    }
}
