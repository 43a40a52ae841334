package io.rollcall.internal.call.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.address.AllowedNetworks;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.List;
import java.util.function.Supplier;
import okhttp3.Dns;
import org.junit.jupiter.api.Test;

class ProbeTest {

    @Test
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

    @Test
    void provesNothingWithoutPortOrFileDescriptor() {
        ServiceInstance instance =
                ServiceInstance.named("users").host("127.0.0.1").port(1).build();
        for (IOException failure : List.of(new BindException(), new SocketException("Too many open files"))) {
            Supplier<Socket> sockets = () -> new Socket() {
                @Override
                public void connect(SocketAddress address, int timeout) throws IOException {
                    throw failure;
                }
            };
            Probe probe = new Probe(instance, AllowedNetworks.DEFAULT, Dns.SYSTEM, sockets, 0);

            assertThat(probe.testConnection().explains(new ConnectException())).isFalse();
        }
    }
}
