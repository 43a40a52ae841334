package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.call.shared.CallEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SilentHostProbeTest extends DelegatedCallFixture {
    @Test
    void waitingCallsProbeTheirInstanceAtMostOncePerSecond() throws IOException {
        setInstanceCount(1);
        AtomicInteger probes = new AtomicInteger();
        CallEnvironment environment = environment(probe -> {
            probes.incrementAndGet();
            probe.run();
        });

        for (int i = 0; i < 20; i++) {
            call(environment).startFirstAttempt().isSilent().join();
            time.advance(Duration.ofMillis(100));
        }

        assertThat(probes).hasValue(2);
    }
}
