package io.rollcall.benchmarks.soak;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class SoakFleetTest {
    private final ManualClock time = new ManualClock();

    @Test
    void releasesHalfOpenConnectionThatCallerHasClosed() throws IOException {
        try (MockRegistry registry =
                        MockRegistry.builder().refreshCallers(false).start();
                SoakFleet fleet = new SoakFleet(registry, new Orders(new Violations(time, line -> {})), time)) {
            fleet.addHost("h0");
            ServiceInstance instance = fleet.host("h0").instances().get(0);
            try (Socket socket = new Socket(instance.host(), instance.port())) {
                socket.setSoTimeout(30_000);
                socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: h0\r\n\r\n".getBytes(US_ASCII));
                assertThat(socket.getInputStream().read()).isEqualTo('H');
                fleet.stallConnections(fleet.host("h0"));
                socket.shutdownOutput();
                time.advance(SoakConfig.HALF_OPEN_LIFETIME.multipliedBy(2));

                fleet.releaseHalfOpenConnections();

                // This read times out unless the proxy closes the connection.
                assertThat(socket.getInputStream().readAllBytes())
                        .asString(US_ASCII)
                        .endsWith("ok");
            }
        }
    }
}
