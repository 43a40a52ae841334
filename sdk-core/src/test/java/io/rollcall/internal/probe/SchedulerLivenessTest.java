package io.rollcall.internal.probe;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.VirtualScheduler;
import org.junit.jupiter.api.Test;

class SchedulerLivenessTest {
    private final VirtualScheduler time = new VirtualScheduler();

    @Test
    void isAliveWhileTheSchedulerRunsAndAfterAPauseOfTheProcess() {
        SchedulerLiveness liveness = new SchedulerLiveness(time, time);
        time.advance(ofMinutes(10));
        assertThat(liveness.isAlive()).isTrue();

        time.leap(ofMinutes(10));

        assertThat(liveness.isAlive()).isTrue();
    }

    @Test
    void isNotAliveWhenTheSchedulerIsBlockedForAsLongAsALease() {
        VirtualScheduler blockedScheduler = new VirtualScheduler();
        SchedulerLiveness liveness = new SchedulerLiveness(blockedScheduler, time);
        time.advance(ofSeconds(30));
        assertThat(liveness.isAlive()).isTrue();

        time.advance(ofSeconds(1));

        assertThat(liveness.isAlive()).isFalse();
    }
}
