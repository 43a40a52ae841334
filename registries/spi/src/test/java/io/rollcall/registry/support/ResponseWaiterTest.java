package io.rollcall.registry.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ResponseWaiterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PERIOD = Duration.ofMillis(100);

    private Duration time = Duration.ZERO;

    /**
     * A response that arrives at {@code arrival} in a throttled process, which resumes only at the start of each
     * period.
     */
    private final class DelayedResponse extends CompletableFuture<String> {
        private final Duration arrival;
        private final boolean throttled;

        DelayedResponse(Duration arrival, boolean throttled) {
            this.arrival = arrival;
            this.throttled = throttled;
        }

        @Override
        public String get(long timeout, TimeUnit unit) throws TimeoutException {
            Duration wait = Duration.of(timeout, unit.toChronoUnit());
            time = time.plus(throttled && wait.compareTo(PERIOD) < 0 ? PERIOD : wait);
            if (time.compareTo(arrival) < 0) {
                throw new TimeoutException();
            }
            return "answer";
        }
    }

    @Test
    void excludesProcessPausesFromTimeout() throws Exception {
        assertThat(ResponseWaiter.await(new DelayedResponse(TIMEOUT.multipliedBy(5), true), TIMEOUT))
                .isEqualTo("answer");
    }

    @Test
    void timesOutAfterExactDuration() throws Exception {
        assertThat(ResponseWaiter.await(new DelayedResponse(TIMEOUT, false), TIMEOUT))
                .isEqualTo("answer");

        time = Duration.ZERO;
        assertThatThrownBy(() -> ResponseWaiter.await(new DelayedResponse(TIMEOUT.plusNanos(1), false), TIMEOUT))
                .isInstanceOf(TimeoutException.class);
        assertThat(time).isEqualTo(TIMEOUT);
    }
}
