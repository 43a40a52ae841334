package io.rollcall.loadbalancer.internal.candidate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstanceScoresTest {
    private static final long TICK_NANOS = Duration.ofMillis(250).toNanos();
    private static final long FAST_NANOS = Duration.ofMillis(20).toNanos();
    private static final long SLOW_NANOS = Duration.ofMillis(400).toNanos();

    private final InstanceScores scores = new InstanceScores();
    private long now;

    @ParameterizedTest(name = "each tick stands for {0}")
    @ValueSource(ints = {1, 2, 4})
    void halvesRaisedLatencyIn90SecondsAfterPeersRecover(int ticks) {
        runFor(Duration.ofMinutes(10), FAST_NANOS, FAST_NANOS, ticks);
        runFor(Duration.ofMinutes(3), SLOW_NANOS, SLOW_NANOS, ticks);

        runFor(Duration.ofSeconds(90), SLOW_NANOS, FAST_NANOS, ticks);

        assertThat(scores.expectedNanos()).isCloseTo(SLOW_NANOS / 2.0, withinPercentage(5));
    }

    private void runFor(Duration duration, long latencyNanos, long peerLatencyNanos, int ticks) {
        long endNanos = now + duration.toNanos();
        while (now < endNanos) {
            now += ticks * TICK_NANOS;
            scores.recordLatency(latencyNanos, now);
            scores.updateExpectedLatency(peerLatencyNanos, peerLatencyNanos, /* isNew= */ false, ticks, now);
        }
    }
}
