package io.rollcall.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ResponsiveTimeTest {
    private static final long BEGIN = -5;

    private final ResponsiveTime time = new ResponsiveTime(Duration.ofNanos(10));

    @Test
    void advancesBetweenResponses() {
        time.onResponse(BEGIN);
        time.onResponse(BEGIN + 10);

        assertThat(time.at(BEGIN + 14)).isEqualTo(14);
    }

    @Test
    void stopsAfterAFailureUntilTheNextResponse() {
        time.onResponse(BEGIN);
        time.onResponse(BEGIN + 3);
        time.onFailure();

        assertThat(time.at(BEGIN + 8)).isEqualTo(3);
        time.onResponse(BEGIN + 100);
        assertThat(time.at(BEGIN + 102)).isEqualTo(5);
    }

    /** Simulates a suspended process, whose clock advances while it sends no requests. */
    @Test
    void doesNotCountGaps() {
        time.onResponse(BEGIN);

        assertThat(time.at(BEGIN + 1_000)).isZero();
        time.onResponse(BEGIN + 1_000);
        assertThat(time.at(BEGIN + 1_001)).isOne();
    }
}
