package io.rollcall.internal.registry.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.SecondLoopback;
import io.rollcall.testing.VirtualScheduler;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import okhttp3.Dns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A registry whose name resolves to another address, and one with an IP address instead of a name. */
class RegistryAddressTest {
    private static final String OLD_ADDRESS = "127.0.0.1";
    private static final String NEW_ADDRESS = "127.0.0.2";

    private final VirtualScheduler time = new VirtualScheduler();
    private final List<HttpServer> servers = new ArrayList<>();
    private String address = OLD_ADDRESS;
    private int port;

    @BeforeEach
    void start() throws IOException {
        SecondLoopback.assumeAvailable(NEW_ADDRESS);
        port = serve(OLD_ADDRESS, 0);
        serve(NEW_ADDRESS, port);
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    /** Starts a server that responds with the address on which it received the request. */
    private int serve(String host, int requestedPort) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(host, requestedPort), 0);
        server.createContext("/", exchange -> {
            byte[] body = "{\"services\":[{\"name\":\"%s\"}]}".formatted(host).getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        servers.add(server);
        return server.getAddress().getPort();
    }

    private HttpRegistry connect() {
        Dns dns = host -> List.of(InetAddress.getByName(address));
        return new HttpRegistry(
                RegistryEndpoint.of(URI.create("http://moving.example:" + port)),
                BackendContext.of(time, Duration.ofSeconds(60)),
                Duration.ofSeconds(15),
                dns);
    }

    @Test
    void usesNewAddressWhenOldAddressIsGone() {
        try (HttpRegistry backend = connect()) {
            assertThat(backend.services()).containsExactly(OLD_ADDRESS);

            servers.get(0).stop(0);
            assertThatThrownBy(backend::services).isInstanceOf(RegistryException.class);
            address = NEW_ADDRESS;

            assertThat(backend.services()).containsExactly(NEW_ADDRESS);
        }
    }

    @Test
    void usesNewAddressWithinFiveMinutesIfOldAddressResponds() {
        try (HttpRegistry backend = connect()) {
            assertThat(backend.services()).containsExactly(OLD_ADDRESS);
            address = NEW_ADDRESS;

            time.advance(Duration.ofMinutes(4));
            assertThat(backend.services()).as("a working connection is reused").containsExactly(OLD_ADDRESS);
            time.advance(Duration.ofMinutes(1));

            assertThat(backend.services()).containsExactly(NEW_ADDRESS);
        }
    }

    @Test
    void supportsIpv6Addresses() {
        SecondLoopback.assumeAvailable("::1");
        ServiceInstance orders =
                ServiceInstance.named("orders").id("o-1").host("::1").port(80).build();
        try (MockRegistry registry = MockRegistry.builder().host("::1").start();
                RegistryBackend backend = new HttpRegistryProvider()
                        .create(
                                URI.create("http://[::1]:" + registry.uri().getPort()),
                                BackendContext.of(TimeSource.system(), Duration.ofSeconds(60)))) {
            assertThat(backend.register(orders)).isInstanceOf(Lease.class);

            assertThat(backend.fetch("orders", null).orElseThrow().instances())
                    .singleElement()
                    .extracting(ServiceInstance::authority)
                    .isEqualTo("[::1]:80");
            assertThat(backend).hasToString("http://[::1]:" + registry.uri().getPort());
        }
    }
}
