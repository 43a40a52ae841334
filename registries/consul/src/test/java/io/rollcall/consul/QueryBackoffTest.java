package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class QueryBackoffTest {
    private final QueryBackoff backoff = new QueryBackoff();

    private static long millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis();
    }

    private static long nanos(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    @Test
    void hasNoDelayAfterLongBlockingQuery() {
        assertThat(backoff.delayAfterNoChange(nanos(30_000))).isZero();
        assertThat(backoff.delayAfterChange(nanos(30_000))).isZero();
    }

    @Test
    void keepsMinimumIntervalAfterChange() {
        assertThat(millis(backoff.delayAfterChange(0))).isEqualTo(20);
        assertThat(millis(backoff.delayAfterChange(nanos(15)))).isEqualTo(5);
    }

    @Test
    void delayGrowsWithUnchangedResponses() {
        assertThat(LongStream.range(0, 8).map(i -> millis(backoff.delayAfterNoChange(0))))
                .containsExactly(20L, 40L, 80L, 160L, 320L, 640L, 1_000L, 1_000L);
        backoff.delayAfterChange(0);
        assertThat(millis(backoff.delayAfterNoChange(0))).isEqualTo(20);
    }

    @Test
    void delayIsLongestAfterFailures() {
        assertThat(LongStream.range(0, 7).map(i -> millis(backoff.delayAfterFailure())))
                .containsExactly(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 30_000L, 30_000L);
        assertThat(backoff.isAfterFailure()).isTrue();
        backoff.delayAfterNoChange(0);
        assertThat(backoff.isAfterFailure()).isFalse();
    }

    @Test
    void queriesTwicePerSecondAfterBurstOfChanges() {
        assertThat(LongStream.range(0, 8).map(i -> millis(backoff.delayAfterChange(nanos(50)))))
                .containsExactly(0L, 0L, 0L, 0L, 0L, 250L, 450L, 450L);
        assertThat(millis(backoff.delayAfterNoChange(nanos(50)))).isEqualTo(450);

        backoff.delayAfterNoChange(nanos(3_000));
        assertThat(LongStream.range(0, 5).map(i -> backoff.delayAfterChange(nanos(50))))
                .containsOnly(0L);
    }
}
