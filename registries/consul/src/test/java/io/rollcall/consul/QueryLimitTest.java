package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class QueryLimitTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final QueryLimit limit = new QueryLimit("consul://agent", 50, time);

    @Test
    void halvesOncePerBurstOfRejections() {
        limit.onConnectionRejected();
        limit.onConnectionRejected();
        assertThat(limit.get()).isEqualTo(25);

        time.advance(Duration.ofSeconds(10));
        limit.onConnectionRejected();

        assertThat(limit.get()).isEqualTo(12);
    }

    @Test
    void halvesRunningQueriesButKeepsOne() {
        limit.recordRunningQueries(10);
        limit.onConnectionRejected();
        assertThat(limit.get()).isEqualTo(5);

        time.advance(Duration.ofSeconds(10));
        limit.recordRunningQueries(1);
        limit.onConnectionRejected();

        assertThat(limit.get()).isEqualTo(1);
    }

    @Test
    void risesSlowlyUpToConfiguredLimit() {
        limit.onConnectionRejected();

        time.advance(Duration.ofMinutes(1));
        assertThat(limit.get()).isEqualTo(27);
        time.advance(Duration.ofHours(1));
        assertThat(limit.get()).isEqualTo(50);
    }
}
