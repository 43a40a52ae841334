package io.rollcall.registry.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryScope;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReadTimeoutTest implements TimeSource {
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration FAST_LATENCY = Duration.ofMillis(1_999);
    private static final Duration SLOW_LATENCY = Duration.ofSeconds(2);

    private long nowSeconds = -30;
    private final BackendContext context = BackendContext.builder(this, SHORT_TIMEOUT)
            .maxRequestTimeout(LONG_TIMEOUT)
            .scope(new RegistryScope())
            .build();
    private final ReadTimeout timeout = new ReadTimeout("node-1", context);

    @Test
    void isLongUntilFirstResponse() {
        timeout.recordFailure();
        assertThat(timeout.current()).isEqualTo(LONG_TIMEOUT);

        timeout.recordResponse(FAST_LATENCY);
        assertThat(timeout.current()).isEqualTo(SHORT_TIMEOUT);
    }

    @Test
    void isLongForOneMinuteAfterSlowResponse() {
        timeout.recordResponse(SLOW_LATENCY);
        nowSeconds += 59;
        timeout.recordResponse(FAST_LATENCY);
        assertThat(timeout.current()).isEqualTo(LONG_TIMEOUT);

        nowSeconds += 1;
        assertThat(timeout.current()).isEqualTo(SHORT_TIMEOUT);
    }

    @Test
    void isLongOnlyAfterThreeConsecutiveTimeouts() {
        for (int round = 0; round < 3; round++) {
            timeout.recordResponse(FAST_LATENCY);
            timeout.recordTimeout();
            timeout.recordFailure();
            timeout.recordTimeout();
            assertThat(timeout.current()).isEqualTo(SHORT_TIMEOUT);
        }

        timeout.recordTimeout();
        assertThat(timeout.current()).isEqualTo(LONG_TIMEOUT);
    }

    @Test
    void isShortWhileAnotherEndpointMayBeFaster() {
        ReadTimeout failingNode = new ReadTimeout("node-2", context);
        ReadTimeout slowNode = new ReadTimeout("node-3", context);
        failingNode.recordFailure();
        assertThat(timeout.current()).isEqualTo(SHORT_TIMEOUT);

        nowSeconds += 30;
        slowNode.recordResponse(SLOW_LATENCY);
        assertThat(timeout.current()).isEqualTo(LONG_TIMEOUT);

        nowSeconds += 30;
        assertThat(timeout.current()).isEqualTo(SHORT_TIMEOUT);
    }

    @Test
    void keepsConfiguredTimeout() {
        ReadTimeout configuredTimeout = new ReadTimeout("node", BackendContext.of(this, SHORT_TIMEOUT));
        configuredTimeout.recordResponse(SLOW_LATENCY);

        assertThat(configuredTimeout.current()).isEqualTo(SHORT_TIMEOUT);
    }

    @Override
    public long nanoTime() {
        return Duration.ofSeconds(nowSeconds).toNanos();
    }

    @Override
    public long currentTimeMillis() {
        return 0;
    }
}
