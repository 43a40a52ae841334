package io.rollcall.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ResponsiveTimeTest {
    private static final long START_NANOS = -5;

    private final ResponsiveTime time = new ResponsiveTime(Duration.ofNanos(10));

    @Test
    void advancesBetweenResponses() {
        time.onResponse(START_NANOS);
        time.onResponse(START_NANOS + 10);

        assertThat(time.elapsedNanosAt(START_NANOS + 14)).isEqualTo(14);
    }

    @Test
    void stopsAfterAFailureUntilTheNextResponse() {
        time.onResponse(START_NANOS);
        time.onResponse(START_NANOS + 3);
        time.onFailure();

        assertThat(time.elapsedNanosAt(START_NANOS + 8)).isEqualTo(3);
        time.onResponse(START_NANOS + 100);
        assertThat(time.elapsedNanosAt(START_NANOS + 102)).isEqualTo(5);
    }

    /** Simulates a suspended process, whose clock advances while it sends no requests. */
    @Test
    void doesNotCountGaps() {
        time.onResponse(START_NANOS);

        assertThat(time.elapsedNanosAt(START_NANOS + 1_000)).isZero();
        time.onResponse(START_NANOS + 1_000);
        assertThat(time.elapsedNanosAt(START_NANOS + 1_001)).isOne();
    }
}
