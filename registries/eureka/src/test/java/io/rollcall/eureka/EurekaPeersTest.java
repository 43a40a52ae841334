package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.testing.Fleet;
import io.rollcall.testing.process.EurekaProcess;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests two servers that replicate to each other, as in a typical Eureka deployment. */
@Tag("slow")
class EurekaPeersTest {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final int SIZE = 3;

    private final List<EurekaProcess> peers = EurekaProcess.startPeers();

    @AfterEach
    void stop() {
        peers.forEach(EurekaProcess::close);
    }

    private static void awaitAllAt(EurekaProcess peer) {
        try (Rollcall caller = Rollcall.connect(peer.uri())) {
            caller.service("orders").awaitInstances(SIZE, AWAIT_TIMEOUT);
        }
    }

    @Test
    @Tag("F26")
    void eitherServerIsEnough() throws Exception {
        String[] urls = peers.stream().map(peer -> peer.uri().toString()).toArray(String[]::new);
        try (Fleet fleet =
                new Fleet(SIZE, () -> Rollcall.builder().registry(urls).drainDelay(Duration.ofMillis(200)))) {
            fleet.register();
            fleet.keepCalling();

            for (EurekaProcess lost : peers) {
                peers.forEach(EurekaPeersTest::awaitAllAt);
                lost.kill();
                fleet.awaitCalls(200);
                await().atMost(AWAIT_TIMEOUT).until(fleet::isRegistered);
                lost.restart();
            }

            assertThat(fleet.failed()).as("of %d calls", fleet.calls()).isZero();
            assertThat(fleet.fewestKnown()).isEqualTo(SIZE);
        }
    }
}
