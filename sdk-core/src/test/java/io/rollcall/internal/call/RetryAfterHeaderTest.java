package io.rollcall.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetryAfterHeaderTest {
    private final VirtualScheduler time = new VirtualScheduler();

    @Test
    void parsesSecondsAndDates() {
        assertThat(RetryAfterHeader.parse("7", time)).isEqualTo(Duration.ofSeconds(7));
        assertThat(RetryAfterHeader.parse("Thu, 01 Jan 2026 00:00:30 GMT", time))
                .isEqualTo(Duration.ofSeconds(30));
    }

    @Test
    void returnsZeroForPastDate() {
        time.advance(Duration.ofSeconds(40));

        assertThat(RetryAfterHeader.parse("Thu, 01 Jan 2026 00:00:30 GMT", time))
                .isEqualTo(Duration.ZERO);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "-1", "9999999999", "\u00fc", "1\n2"})
    void returnsNullForInvalidValue(String value) {
        assertThat(RetryAfterHeader.parse(value, time)).isNull();
    }

    @Test
    void returnsNullForMissingHeader() {
        assertThat(RetryAfterHeader.parse(null, time)).isNull();
    }
}
