package io.rollcall.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestDeadlineTest {
    private final VirtualScheduler time = new VirtualScheduler();

    @Test
    void expiresAfterReceivedDuration() {
        Deadline deadline = Deadline.after(Duration.ofMillis(300), time);

        time.advance(Duration.ofMillis(299));
        assertThat(deadline.remaining()).isEqualTo(Duration.ofMillis(1));
        assertThat(deadline.isExpired()).isFalse();

        time.advance(Duration.ofMillis(5));
        assertThat(deadline.remaining()).isZero();
        assertThat(deadline.isExpired()).isTrue();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "-1", "1.5", "soon", "86400001", "1798502400000", "99999999999999999999"})
    void ignoresInvalidHeaderValue(String millis) {
        assertThat(Deadline.fromHeader(millis).remaining()).isNull();
        assertThat(Deadline.fromHeader(millis).isExpired()).isFalse();
    }

    @Test
    void zeroDurationIsAlreadyExpired() {
        assertThat(Deadline.fromHeader("0").isExpired()).isTrue();
        assertThat(Deadline.fromHeader("60000").isExpired()).isFalse();
    }

    @Test
    void scopeRestoresPreviousDeadline() {
        Deadline outer = Deadline.after(Duration.ofSeconds(2));
        try (Deadline.Scope first = outer.open()) {
            try (Deadline.Scope second = Deadline.none().open()) {
                assertThat(Deadline.current().remaining()).isNull();
            }
            assertThat(Deadline.current()).isSameAs(outer);
        }
        assertThat(Deadline.current()).isSameAs(Deadline.none());
    }

    @ParameterizedTest
    @CsvSource({"500, false, false", "500, true, false", "1500, false, false", "1500, true, true"})
    void completedResponseLiftsDeadlineUnlessRequestFailedLate(
            long elapsedMillis, boolean failed, boolean staysActive) {
        VirtualScheduler clock = new VirtualScheduler();
        Deadline deadline = Deadline.after(Duration.ofSeconds(1), clock);
        clock.advance(Duration.ofMillis(elapsedMillis));

        deadline.responseCompleted(failed);
        clock.advance(Duration.ofMinutes(1));

        assertThat(deadline.isExpired()).isEqualTo(staysActive);
    }
}
