package io.rollcall.testing.process;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("A process that another test starts briefly inherits the listening socket, which keeps the port bound.")
class TunnelTest {
    @Test
    void releasesPortBeforeCloseReturns() {
        int port = ServerProcess.freePort();

        assertThatNoException().isThrownBy(() -> {
            for (int i = 0; i < 200; i++) {
                try (Tunnel tunnel = Tunnel.openRoundRobin(port, List.of(1))) {
                    Thread.yield(); // Let the tunnel's thread block in accept().
                }
            }
        });
    }
}
