package io.rollcall.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeadlineOfARequestTest {
    private final VirtualScheduler time = new VirtualScheduler();

    @Test
    void expiresAfterReceivedDuration() {
        Deadline deadline = Deadline.in(Duration.ofMillis(300), time);

        time.advance(Duration.ofMillis(299));
        assertThat(deadline.left()).isEqualTo(Duration.ofMillis(1));
        assertThat(deadline.isPassed()).isFalse();

        time.advance(Duration.ofMillis(5));
        assertThat(deadline.left()).isZero();
        assertThat(deadline.isPassed()).isTrue();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "-1", "1.5", "soon", "86400001", "1798502400000", "99999999999999999999"})
    void anAbsurdValueIsIgnored(String millis) {
        assertThat(Deadline.received(millis).left()).isNull();
        assertThat(Deadline.received(millis).isPassed()).isFalse();
    }

    @Test
    void zeroDurationIsAlreadyExpired() {
        assertThat(Deadline.received("0").isPassed()).isTrue();
        assertThat(Deadline.received("60000").isPassed()).isFalse();
    }

    @Test
    void scopeRestoresPreviousDeadline() {
        Deadline outer = Deadline.in(Duration.ofSeconds(2));
        try (Deadline.Scope first = outer.open()) {
            try (Deadline.Scope second = Deadline.none().open()) {
                assertThat(Deadline.current().left()).isNull();
            }
            assertThat(Deadline.current()).isSameAs(outer);
        }
        assertThat(Deadline.current()).isSameAs(Deadline.none());
    }

    @ParameterizedTest
    @CsvSource({"500, false, false", "500, true, false", "1500, false, false", "1500, true, true"})
    void completedResponseLiftsDeadlineUnlessRequestFailedLate(long tookMillis, boolean failed, boolean stays) {
        VirtualScheduler clock = new VirtualScheduler();
        Deadline deadline = Deadline.in(Duration.ofSeconds(1), clock);
        clock.advance(Duration.ofMillis(tookMillis));

        deadline.responseCompleted(failed);
        clock.advance(Duration.ofMinutes(1));

        assertThat(deadline.isPassed()).isEqualTo(stays);
    }
}
