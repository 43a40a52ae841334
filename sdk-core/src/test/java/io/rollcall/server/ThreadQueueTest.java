package io.rollcall.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The server has one thread, and needs 10 ms per request. A queue of 50 requests therefore waits 0.5 s. */
class ThreadQueueTest {
    private final VirtualScheduler clock = new VirtualScheduler();
    private final LoadShedder shedder = new LoadShedder(20, clock);

    @BeforeEach
    void learnLatency() {
        serveForTwoSeconds(0, Priority.NORMAL);
    }

    @ParameterizedTest
    @CsvSource({"LOW, 75", "NORMAL, 100", "HIGH, 113", "CRITICAL, 125"})
    void keepsWaitShortOnceLongQueueHasDoubled(Priority priority, int maxLength) {
        serveForTwoSeconds(300, Priority.NORMAL);
        assertThat(serve(600, Priority.NORMAL)).isTrue();
        assertThat(serve(601, Priority.NORMAL)).isFalse();

        assertThat(serve(maxLength + 5, priority)).isFalse();
        assertThat(serve(maxLength - 5, priority)).isTrue();
    }

    @Test
    void rejectedLowPriorityDoesNotAffectOthers() {
        serveForTwoSeconds(300, Priority.NORMAL);

        assertThat(serve(500, Priority.LOW)).isFalse();
        assertThat(serve(500, Priority.NORMAL)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void servesBatchJobThatStartsItsThreadsOneByOne(Priority priority) {
        for (int queued = 0; queued < 1_000; queued += 20) {
            assertThat(serve(queued, priority)).isTrue();
        }

        serveForTwoSeconds(1_000, priority);
        serveForTwoSeconds(1_050, priority);
    }

    @Test
    void letsShortQueueGrow() {
        serveForTwoSeconds(2, Priority.NORMAL);

        assertThat(serve(45, Priority.NORMAL)).isTrue();
    }

    @Test
    void forgetsLimitOnceQueueIsEmpty() {
        serveForTwoSeconds(100, Priority.NORMAL);
        serveForTwoSeconds(0, Priority.NORMAL);

        assertThat(serve(1_000, Priority.NORMAL)).isTrue();
    }

    @Test
    void rejectsNegativeLength() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> shedder.admit(_ -> null, -1))
                .withMessage("queued: -1 (expected: >= 0)");
    }

    private void serveForTwoSeconds(int queued, Priority priority) {
        for (int i = 0; i < 200; i++) {
            assertThat(serve(queued, priority)).isTrue();
        }
    }

    private boolean serve(int queued, Priority priority) {
        Optional<LoadShedder.Admitted> admitted = shedder.admit(Map.of(Priority.HEADER, priority.name())::get, queued);
        clock.advance(Duration.ofMillis(10));
        admitted.ifPresent(request -> request.end(200));
        return admitted.isPresent();
    }
}
