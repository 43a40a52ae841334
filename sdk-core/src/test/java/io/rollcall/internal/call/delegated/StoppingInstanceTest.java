package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.model.RequestContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoppingInstanceTest extends DelegatedCallFixture {
    @Test
    void isAvoidedDuringItsDrainButNotAfterRestartOnSamePort() throws IOException {
        try (ServerSocket restarted = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            balancer.update(
                    List.of(instance("u-1", restarted.getLocalPort()), instance("u-2", restarted.getLocalPort())));
            announceShutdown();

            assertThat(countEligibleAfter(Duration.ofSeconds(7))).isEqualTo(1);
            assertThat(countEligibleAfter(Duration.ofSeconds(2))).isEqualTo(2);
        }
    }

    /** Such a server can still have idle connections, which it no longer reads. */
    @Test
    void staysAvoidedWhileItRefusesConnections() throws IOException {
        probesConnect = false;
        announceShutdown();

        assertThat(countEligibleAfter(Duration.ofSeconds(7))).isEqualTo(2);
        assertThat(countEligibleAfter(Duration.ofSeconds(2))).isEqualTo(2);
    }

    private void announceShutdown() throws IOException {
        DelegatedAttempt attempt = call().startFirstAttempt();
        String generation = Long.toString(attempt.instance().generation());
        attempt.responded(200, Map.of(RollcallHeaders.STOPPING, generation)::get);
        attempt.close();
    }

    private int countEligibleAfter(Duration duration) {
        time.advance(duration);
        balancer.tick();
        return balancer.eligibleInstances(RequestContext.empty()).size();
    }
}
