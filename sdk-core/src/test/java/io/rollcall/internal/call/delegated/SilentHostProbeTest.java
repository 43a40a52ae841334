package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.AttemptFailure;
import io.rollcall.internal.call.shared.CallEnvironment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlySuccessfulAbortCountsAsMove(boolean isAborted) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            balancer.update(List.of(instance("u-1", server.getLocalPort()), instance("u-2", server.getLocalPort())));
            DelegatedAttempt attempt = call().startFirstAttempt();

            attempt.moveIfPossible(() -> isAborted).join();
            attempt.markUnconnected();
            fail(attempt, AttemptFailure.TIMEOUT);

            assertThat(attempt.result().isConnectFailure()).isEqualTo(isAborted);
        }
    }
}
