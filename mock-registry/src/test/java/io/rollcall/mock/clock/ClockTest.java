package io.rollcall.mock.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.clock.RegistryClock.Repeating;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClockTest {
    private final VirtualClock clock = VirtualClock.create();
    private final List<String> runs = new ArrayList<>();

    @Test
    void runsTasksAtScheduledTimes() {
        clock.every("a", Duration.ofMillis(200), () -> runs.add("a" + clock.nanos() / 1_000_000));
        clock.every("b", Duration.ofMillis(300), () -> runs.add("b" + clock.nanos() / 1_000_000));

        clock.advance(Duration.ofMillis(650));

        assertThat(runs).containsExactly("a200", "b300", "a400", "a600", "b600");
        assertThat(clock.nanos()).isEqualTo(650_000_000L);
    }

    @Test
    void runsOverdueTaskOnceAfterPause() {
        clock.every("a", Duration.ofSeconds(1), () -> runs.add("a" + clock.nanos() / 1_000_000));

        clock.pause(Duration.ofSeconds(10));
        clock.advance(Duration.ofSeconds(1));

        assertThat(runs).containsExactly("a10000", "a11000");
    }

    @Test
    void canceledTaskDoesNotRun() {
        Repeating task = clock.every("a", Duration.ofSeconds(1), () -> runs.add("a"));
        clock.advance(Duration.ofSeconds(1));
        task.close();
        task.close();
        clock.advance(Duration.ofSeconds(5));

        assertThat(runs).containsExactly("a");
    }

    @Test
    void advancesWallClockTime() {
        long startMillis = clock.millis();
        clock.advance(Duration.ofMillis(1_500));

        assertThat(clock.millis() - startMillis).isEqualTo(1_500);
    }

    @Test
    void rejectsNegativeDuration() {
        assertThatThrownBy(() -> clock.advance(Duration.ofMillis(-1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("duration: -0.001s (expected: not negative)");
    }

    @Test
    void keepsTaskScheduledAfterException() {
        AtomicInteger attempts = new AtomicInteger();
        Repeating task = RegistryClock.system().every("rollcall-mock-test", Duration.ofMillis(5), () -> {
            if (attempts.incrementAndGet() < 3) {
                throw new IllegalStateException("on purpose");
            }
        });
        try (task) {
            await().until(() -> attempts.get() > 3);
        }
        // The executor reports termination slightly before its last thread exits.
        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .doesNotContain("rollcall-mock-test"));
    }

    @Test
    void systemClockRunsDueTasksWhenAdvanced() {
        RegistryClock system = RegistryClock.system();
        long start = system.nanos();
        List<Long> minutes = new ArrayList<>();
        try (Repeating task = system.every(
                "a",
                Duration.ofSeconds(60),
                () -> minutes.add(Duration.ofNanos(system.nanos() - start).toMinutes()))) {
            system.advance(Duration.ofSeconds(30));
            assertThat(minutes).isEmpty();
            system.advance(Duration.ofSeconds(180));
        }
        system.advance(Duration.ofSeconds(600));

        assertThat(minutes).containsExactly(1L, 2L, 3L); // Real time also passes.
        assertThat(Duration.ofNanos(system.nanos() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(810));
    }

    @Test
    void advancesSystemClocksIndependently() {
        RegistryClock first = RegistryClock.system();
        RegistryClock second = RegistryClock.system();
        first.advance(Duration.ofHours(1));

        assertThat(first.millis() - second.millis()).isBetween(3_540_000L, 3_660_000L);
    }
}
