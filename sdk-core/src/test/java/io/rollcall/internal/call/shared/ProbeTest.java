package io.rollcall.internal.call.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.address.AllowedNetworks;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ProbeTest {

    @Test
    @Tag("F43")
    void skipsAddressesOutsideAllowedNetworks() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            ServiceInstance instance = ServiceInstance.named("orders")
                    .host("127.0.0.1")
                    .port(server.getLocalPort())
                    .build();

            assertThat(Probe.of(instance, AllowedNetworks.DEFAULT).getAsBoolean())
                    .isTrue();
            assertThat(Probe.of(instance, AllowedNetworks.DEFAULT.and("10.0.0.0/8"))
                            .getAsBoolean())
                    .isFalse();
        }
    }
}
