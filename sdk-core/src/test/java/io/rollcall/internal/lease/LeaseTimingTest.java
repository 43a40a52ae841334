package io.rollcall.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.random.Randomness;
import io.rollcall.registry.Lease;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeaseTimingTest {
    /** The largest random value. */
    private static final Randomness MOST = () -> -1L;

    private static final Randomness LEAST = () -> 0;

    private static final int MANY = 40;

    @Test
    @Tag("F16")
    void capsDelayAtHeartbeatIntervalWithoutLease() {
        LeaseTiming timing = new LeaseTiming(MOST, Duration.ofSeconds(1));

        assertThat(timing.untilNextAttempt(MANY, null)).isLessThanOrEqualTo(seconds(1));
    }

    @Test
    @Tag("F16")
    void capsDelayAtThirdOfTtl() {
        Lease lease = new Lease(Duration.ofSeconds(12), Duration.ofSeconds(4));

        assertThat(new LeaseTiming(MOST, Duration.ofSeconds(1)).untilNextAttempt(MANY, lease))
                .isBetween(seconds(3), seconds(4));
        assertThat(new LeaseTiming(MOST, null).untilNextAttempt(MANY, null)).isBetween(seconds(9), seconds(10));
    }

    @Test
    @Tag("F19")
    void addsJitterToHeartbeats() {
        Lease lease = new Lease(Duration.ofSeconds(30), Duration.ofSeconds(10));

        assertThat(new LeaseTiming(LEAST, null).untilNextHeartbeat(lease)).isEqualTo(seconds(9));
        assertThat(new LeaseTiming(MOST, null).untilNextHeartbeat(lease)).isBetween(seconds(10) + 1, seconds(11));
    }

    private static long seconds(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }
}
