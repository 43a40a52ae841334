package io.rollcall.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.random.Randomness;
import io.rollcall.registry.Lease;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaseTimingTest {
    private static final Randomness MAX_RANDOM = () -> -1L;

    private static final Randomness MIN_RANDOM = () -> 0;

    private static final int FAILURE_COUNT = 40;

    @Test
    void capsDelayAtHeartbeatIntervalWithoutLease() {
        LeaseTiming timing = new LeaseTiming(MAX_RANDOM, Duration.ofSeconds(1));

        assertThat(timing.retryDelayNanos(FAILURE_COUNT, null)).isLessThanOrEqualTo(seconds(1));
    }

    @Test
    void capsDelayAtThirdOfTtl() {
        Lease lease = new Lease(Duration.ofSeconds(12), Duration.ofSeconds(4));

        assertThat(new LeaseTiming(MAX_RANDOM, Duration.ofSeconds(1)).retryDelayNanos(FAILURE_COUNT, lease))
                .isBetween(seconds(3), seconds(4));
        assertThat(new LeaseTiming(MAX_RANDOM, null).retryDelayNanos(FAILURE_COUNT, null))
                .isBetween(seconds(9), seconds(10));
    }

    @Test
    void addsJitterToHeartbeats() {
        Lease lease = new Lease(Duration.ofSeconds(30), Duration.ofSeconds(10));

        assertThat(new LeaseTiming(MIN_RANDOM, null).heartbeatDelayNanos(lease)).isEqualTo(seconds(9));
        assertThat(new LeaseTiming(MAX_RANDOM, null).heartbeatDelayNanos(lease))
                .isBetween(seconds(10) + 1, seconds(11));
    }

    private static long seconds(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }
}
