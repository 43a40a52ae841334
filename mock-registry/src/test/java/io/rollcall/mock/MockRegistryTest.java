package io.rollcall.mock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.http.Api;
import io.rollcall.mock.internal.http.EventStream;
import io.rollcall.mock.internal.http.RawConnection;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Isolated("counts threads")
class MockRegistryTest {

    @Test
    void startsOnLoopbackPort() {
        try (MockRegistry registry = MockRegistry.start()) {
            assertThat(registry.uri()).hasScheme("http").hasHost("127.0.0.1").hasPort(registry.port());
            assertThat(registry.running()).isTrue();
            assertThat(Api.of(registry).get("/readyz").status()).isEqualTo(200);
        }
    }

    @Test
    void closeStopsThreadsAndClosesConnections() throws IOException {
        List<String> initialThreads = registryThreads();
        MockRegistry registry = MockRegistry.start();
        Api.of(registry).register("{'serviceName':'orders','ip':'10.0.0.1','port':1}");
        try (EventStream stream = EventStream.open(registry.uri(), "service=orders");
                RawConnection idleConnection = RawConnection.to(registry.port())) {
            stream.next();
            // A response proves that the registry has accepted the connection.
            idleConnection
                    .send("GET /readyz HTTP/1.1\r\nHost: localhost\r\n\r\n")
                    .skipResponse();
            assertThat(registryThreads())
                    .hasSizeGreaterThan(initialThreads.size())
                    .allMatch(name -> name.startsWith("rollcall-mock-"));

            registry.close();
            registry.close();

            assertThat(stream.closesGracefully()).isTrue();
            assertThat(idleConnection.in().read()).isEqualTo(-1);
            await().untilAsserted(() -> assertThat(registryThreads()).isSubsetOf(initialThreads));
            assertThatThrownBy(() -> new Socket("127.0.0.1", registry.port())).isInstanceOf(ConnectException.class);
        }
    }

    @Test
    void restartKeepsAddressAndInstancesButIsAnotherIncarnation() {
        try (MockRegistry registry = MockRegistry.start()) {
            Api api = Api.of(registry);
            api.register("{'serviceName':'orders','ip':'10.0.0.1','port':1,'instanceId':'o-1','generation':4}");
            List<RegisteredInstance> instances = registry.instances();
            String previousIncarnation = registry.incarnation();
            int port = registry.port();

            registry.restart();

            assertThat(registry.port()).isEqualTo(port);
            assertThat(registry.instances()).isEqualTo(instances);
            assertThat(registry.incarnation()).isNotEqualTo(previousIncarnation);
            assertThat(api.heartbeat("orders", "o-1", "{'generation':4}").status())
                    .isEqualTo(204);
        }
    }

    @Test
    void restartEmptyDiscardsAllState() {
        try (MockRegistry registry = MockRegistry.start()) {
            Api api = Api.of(registry);
            api.register("{'serviceName':'orders','ip':'10.0.0.1','port':1,'instanceId':'o-1'}");

            registry.restartEmpty();

            assertThat(registry.instances()).isEmpty();
            assertThat(api.heartbeat("orders", "o-1", "{}").status()).isEqualTo(404);
            assertThat(api.get("/services").json().get("revision").longValue()).isZero();
        }
    }

    @Test
    void restartKeepsDrains() {
        try (MockRegistry registry = MockRegistry.start()) {
            registry.register(orders());
            registry.drain("orders", "o-1", true);

            registry.restart();
            Api.of(registry).heartbeat("orders", "o-1", "{'status':'UP'}");

            assertThat(registry.instances().get(0).status()).isEqualTo(RegisteredStatus.DRAINING);
        }
    }

    @Test
    void resetEndsDraining() {
        try (MockRegistry registry = MockRegistry.start()) {
            registry.register(orders());
            registry.drain("orders", "o-1", true);

            registry.reset(instance -> true);
            assertThat(registry.instances().get(0).status()).isEqualTo(RegisteredStatus.UP);
            registry.drain("orders", "o-1", true);
            registry.reset();

            assertThat(registry.register(orders()).status()).isEqualTo(RegisteredStatus.UP);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resetReportsInstancesLostInRestart(boolean restarts) {
        try (MockRegistry registry = MockRegistry.start()) {
            registry.register(orders());
            registry.stop();
            if (restarts) {
                registry.restartEmpty();
            }

            registry.reset();

            JsonNode list = Api.of(registry).get("/services/orders/instances").json();
            assertThat(list.get("instances")).isEmpty();
            assertThat(list.at("/departures/0/instanceId").asString()).isEqualTo("o-1");
        }
    }

    private static RegistrationRequest orders() {
        return RegistrationRequest.of("orders", "10.0.0.1", 1).id("o-1").build();
    }

    @Test
    void keepsAddressWhileStopped() {
        try (MockRegistry registry = MockRegistry.start()) {
            URI uri = registry.uri();
            registry.stop();

            assertThat(registry.uri()).isEqualTo(uri);
        }
    }

    @Test
    void reservesPortWhileStopped() throws IOException {
        try (MockRegistry registry = MockRegistry.start()) {
            registry.stop();

            assertThatThrownBy(() -> new Socket("127.0.0.1", registry.port())).isInstanceOf(ConnectException.class);
            try (Socket other = new Socket()) {
                assertThatThrownBy(() -> other.bind(new InetSocketAddress("127.0.0.1", registry.port())))
                        .isInstanceOf(BindException.class);
            }
        }
    }

    @Test
    void releasesPortOnClose() {
        MockRegistry registry = MockRegistry.start();
        registry.close();
        registry.close();

        // The operating system may have just assigned the port to another process.
        await().ignoreExceptionsInstanceOf(PortUnavailableException.class).until(() -> {
            try (MockRegistry other =
                    MockRegistry.builder().port(registry.port()).start()) {
                return other.port() == registry.port();
            }
        });
    }

    @Test
    void downtimeDoesNotExpireLeases() {
        VirtualClock clock = VirtualClock.create();
        try (MockRegistry registry = MockRegistry.builder().clock(clock).start()) {
            registry.register(RegistrationRequest.of("orders", "10.0.0.1", 1).build());
            clock.advance(Duration.ofSeconds(25));
            registry.stop();
            assertThat(registry.running()).isFalse();
            clock.advance(Duration.ofSeconds(8));

            registry.restart();
            clock.advance(Duration.ofSeconds(29));

            assertThat(registry.instances("orders")).hasSize(1);
        }
    }

    @Test
    void expiresLeasesInRealTime() throws IOException {
        try (MockRegistry registry = MockRegistry.builder()
                        .ttl(Duration.ofMillis(400))
                        .heartbeat(Duration.ofMillis(100))
                        .sweepInterval(Duration.ofMillis(20))
                        .start();
                EventStream stream = EventStream.open(registry.uri(), "service=orders")) {
            stream.next();
            registry.register(RegistrationRequest.of("orders", "10.0.0.1", 1).build());

            // On a busy machine, the registration and the expiry may arrive as a single event.
            while (!stream.next().instanceIds().isEmpty()) {
                assertThat(registry.instances("orders")).hasSizeLessThan(2);
            }
        }
    }

    @Test
    void registersInstancesOfAnotherRegistry() {
        try (MockRegistry first = MockRegistry.start()) {
            first.register(RegistrationRequest.of("orders", "10.0.0.1", 1)
                    .generation(7)
                    .build());
            try (MockRegistry second = MockRegistry.start()) {
                first.instances().forEach(instance -> second.register(RegistrationRequest.from(instance)));

                assertThat(second.instances()).isEqualTo(first.instances());
            }
        }
    }

    @Test
    void registersAndRemovesInProcess() {
        try (MockRegistry registry = MockRegistry.start()) {
            RegisteredInstance instance = registry.register(RegistrationRequest.of("orders", "::1", 8080)
                    .metadata("zone", "eu-1a")
                    .build());

            assertThat(instance.id()).matches("orders---1-8080-[0-9a-f]{8}");
            assertThat(registry.instances("orders")).containsExactly(instance);
            assertThat(registry.services())
                    .singleElement()
                    .matches(service -> service.name().equals("orders"));
            assertThat(registry.deregister("orders", instance.id())).isTrue();
            assertThat(registry.deregister("orders", instance.id())).isFalse();
            assertThatThrownBy(() -> RegistrationRequest.of("orders", "fe80::1%eth0", 8080)
                            .build())
                    .isInstanceOf(RejectedRequestException.class)
                    .hasMessageStartingWith("ip: fe80::1%eth0 (expected: a host name");
        }
    }

    @Test
    void reportsPortInUse() throws IOException {
        try (ServerSocket blocker = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            List<String> initialThreads = registryThreads();
            assertThatThrownBy(() ->
                            MockRegistry.builder().port(blocker.getLocalPort()).start())
                    .isInstanceOfSatisfying(
                            PortUnavailableException.class,
                            failure -> assertThat(failure.port()).isEqualTo(blocker.getLocalPort()))
                    .hasMessageStartingWith("port: " + blocker.getLocalPort() + " on 127.0.0.1 cannot be used");
            await().untilAsserted(() -> assertThat(registryThreads()).isSubsetOf(initialThreads));
        }
    }

    @Test
    void reportsNonLocalHost() {
        assertThatThrownBy(() -> MockRegistry.builder().host("192.0.2.1").start())
                .isInstanceOf(PortUnavailableException.class);
        assertThatThrownBy(() -> MockRegistry.builder().host("no such host").start())
                .isInstanceOf(PortUnavailableException.class);
    }

    @Test
    void listensOnIpv6() {
        try (MockRegistry registry = MockRegistry.builder().host("::1").start()) {
            assertThat(registry.uri().toString()).isEqualTo("http://[::1]:" + registry.port());
            Api api = Api.of(registry);
            api.register("{'serviceName':'orders','ip':'::1','port':1}");
            assertThat(registry.instances("orders").get(0).ip()).isEqualTo("::1");
        }
    }

    @Test
    void usesLoopbackUriForWildcardAddress() {
        try (MockRegistry registry = MockRegistry.builder().host("0.0.0.0").start()) {
            assertThat(registry.uri()).hasHost("127.0.0.1");
            assertThat(Api.of(registry).get("/readyz").status()).isEqualTo(200);
        }
    }

    @Test
    void shortensHeartbeatIntervalForShortTtl() {
        try (MockRegistry registry =
                MockRegistry.builder().ttl(Duration.ofSeconds(6)).start()) {
            String lease = Api.of(registry)
                    .register("{'serviceName':'orders','ip':'10.0.0.1','port':80}")
                    .body();

            assertThat(lease).contains("\"heartbeatMillis\":2000");
        }
    }

    @Test
    void rejectsInvalidSettings() {
        assertThatThrownBy(() -> MockRegistry.builder().port(65_536))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("port: 65536 (expected: 0 to 65535)");
        assertThatThrownBy(() -> MockRegistry.builder()
                        .ttl(Duration.ofSeconds(5))
                        .heartbeat(Duration.ofSeconds(10))
                        .start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("heartbeat: 10s (expected: shorter than the ttl 5s)");
        assertThatThrownBy(() -> MockRegistry.builder().maxSubscribers(0)).hasMessageContaining("maxSubscribers: 0");
    }

    private static List<String> registryThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .map(Thread::getName)
                .filter(name -> name.startsWith("rollcall-mock") || name.contains("XNIO") || name.contains("I/O-"))
                .toList();
    }
}
