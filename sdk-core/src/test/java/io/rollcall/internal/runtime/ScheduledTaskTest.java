package io.rollcall.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.internal.concurrent.ScheduledTask;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ScheduledTaskTest {
    private static final Duration DELAY = Duration.ofSeconds(5);

    private final VirtualScheduler timer = new VirtualScheduler();
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void retriesUntilTaskSucceeds() {
        ScheduledTask task = Tasks.scheduleWithRetry(timer, DELAY, this::failTwice);

        timer.advance(Duration.ofMinutes(1));

        assertThat(runs).hasValue(3);
        assertThat(timer.pending()).isZero();
        assertThat(task.isRejected()).isFalse();
    }

    @Test
    void cancellationStopsRetries() {
        ScheduledTask task = Tasks.scheduleWithRetry(timer, DELAY, this::failTwice);
        timer.advance(DELAY);

        task.cancel();

        assertThat(timer.pending()).isZero();
        assertThat(runs).hasValue(1);
    }

    @Test
    void isRejectedIfTimerIsShutDown() {
        timer.shutdown();

        ScheduledTask task = Tasks.scheduleWithRetry(timer, DELAY, this::failTwice);
        task.cancel();

        assertThat(task.isRejected()).isTrue();
    }

    private void failTwice() {
        if (runs.incrementAndGet() <= 2) {
            throw new OutOfMemoryError("on purpose");
        }
    }
}
