package io.rollcall.testing;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import org.junit.jupiter.api.Test;

class VirtualSchedulerTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final List<Duration> runTimes = new ArrayList<>();

    private void recordRun() {
        runTimes.add(time.elapsed());
    }

    @Test
    void runsTasksInOrderAtScheduledTimes() {
        time.schedule(this::recordRun, 2, SECONDS);
        time.schedule(() -> time.schedule(this::recordRun, 3, SECONDS), 1, SECONDS);
        assertThat(runTimes).isEmpty();

        time.advance(ofSeconds(4));

        assertThat(runTimes).containsExactly(ofSeconds(2), ofSeconds(4));
    }

    @Test
    void fixedRateCatchesUpAfterALeapAndFixedDelayDoesNot() {
        time.scheduleAtFixedRate(this::recordRun, 1, 1, SECONDS);
        time.leap(ofSeconds(3));
        assertThat(runTimes).containsExactly(ofSeconds(3), ofSeconds(3), ofSeconds(3));

        time.shutdownNow();
        VirtualScheduler other = new VirtualScheduler();
        other.scheduleWithFixedDelay(() -> runTimes.add(other.elapsed()), 1, 1, SECONDS);
        other.leap(ofSeconds(3));
        other.advance(ofSeconds(1));
        assertThat(runTimes).hasSize(5).endsWith(ofSeconds(3), ofSeconds(4));
    }

    @Test
    void cancelledTaskDoesNotRun() {
        ScheduledFuture<?> task = time.schedule(this::recordRun, 1, SECONDS);
        task.cancel(false);

        time.advance(ofSeconds(2));

        assertThat(runTimes).isEmpty();
        assertThat(time.pending()).isZero();
    }

    @Test
    void stopsPeriodicTaskThatThrows() {
        time.scheduleAtFixedRate(
                () -> {
                    recordRun();
                    throw new IllegalStateException("once");
                },
                1,
                1,
                SECONDS);

        time.advance(ofSeconds(5));

        assertThat(runTimes).hasSize(1);
    }

    @Test
    void stepsWallClockIndependently() {
        long nanos = time.nanoTime();
        long millis = time.currentTimeMillis();

        time.stepWallClock(ofDays(-1));

        assertThat(time.nanoTime()).isEqualTo(nanos);
        assertThat(time.currentTimeMillis()).isEqualTo(millis - ofDays(1).toMillis());
    }

    @Test
    void rejectsTasksAfterShutdown() {
        time.shutdown();

        assertThatThrownBy(() -> time.execute(this::recordRun)).isInstanceOf(RejectedExecutionException.class);
    }
}
