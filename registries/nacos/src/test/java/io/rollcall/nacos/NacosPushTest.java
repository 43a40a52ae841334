package io.rollcall.nacos;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.OverloadProxy;
import io.rollcall.testing.process.NacosProcess;
import io.rollcall.testing.process.RealTime;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that subscriptions can replace polls on a real server. */
@Tag("slow")
@ParameterizedClass
@EnumSource(NacosProcess.Version.class)
class NacosPushTest {
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), AWAIT_TIMEOUT);
    private static final int GRPC_OFFSET = 1_000;

    private static NacosProcess server;

    private final String namespace = NacosProcess.newNamespace();
    private final String ordersQuery = "serviceName=orders&namespaceId=" + namespace;
    private final RecordingListener listener = new RecordingListener();
    private final int proxyPort = NacosProcess.freePorts();

    @AutoClose
    private final TcpProxy http = TcpProxy.to(new InetSocketAddress("127.0.0.1", server.port()), proxyPort);

    @AutoClose
    private final TcpProxy grpc =
            TcpProxy.to(new InetSocketAddress("127.0.0.1", server.port() + GRPC_OFFSET), proxyPort + GRPC_OFFSET);

    @AutoClose
    private final RegistryBackend provider = new NacosRegistryProvider().create(uri(server.port()), CONTEXT);

    @AutoClose
    private final RegistryBackend caller = new NacosRegistryProvider().create(uri(proxyPort), CONTEXT);

    NacosPushTest(NacosProcess.Version version) {}

    @BeforeParameterizedClassInvocation
    static void startServer(NacosProcess.Version version) {
        server = NacosProcess.start(version);
    }

    @AfterParameterizedClassInvocation
    static void stopServer() {
        if (server != null) { // The server is null if Nacos is not installed.
            server.close();
        }
    }

    private URI uri(int port) {
        return URI.create("nacos://127.0.0.1:" + port + "?ttl=90s&poll=1s&namespace=" + namespace);
    }

    private void registerInstance(int port, InstanceStatus status) {
        ServiceInstance instance = ServiceInstance.named("orders")
                .id("o-" + port)
                .host("10.0.0.1")
                .port(port)
                .status(status)
                .build();
        // Nacos rejects writes for some seconds after it has started.
        await().ignoreExceptions().untilAsserted(() -> provider.register(instance));
    }

    private ServiceView awaitFetchedInstances(int count) {
        return await().until(
                        () -> provider.fetch("orders", null).orElseThrow(),
                        view -> view.instances().size() == count);
    }

    /** Waits for three polling intervals without an HTTP request. */
    private void awaitEndOfPolling() {
        await().until(() -> {
            long requests = http.requests();
            listener.awaitKeepAlives(listener.keepAlives() + 3);
            return http.requests() == requests;
        });
    }

    /** Compares the first poll, the subscription's response and the push that Nacos sends to each new subscriber. */
    private void assertAllListsMatch(ServiceView fetchedView) {
        caller.watch(Set.of("orders"), listener);
        await().until(() -> listener.views().size() >= 3);
        assertThat(listener.views()).allSatisfy(view -> {
            assertThat(view.instances()).isEqualTo(fetchedView.instances());
            assertThat(view.suspects()).isEqualTo(fetchedView.suspects());
        });
    }

    @Test
    void omitsDisabledInstanceFromFirstList() {
        registerInstance(1, InstanceStatus.UP);
        registerInstance(2, InstanceStatus.UP);
        awaitFetchedInstances(2);
        server.edit(ordersQuery + "&ip=10.0.0.1&port=1&ephemeral=true&enabled=false");

        assertAllListsMatch(awaitFetchedInstances(1));
    }

    @Test
    void keepsStatusesBelowProtectionThreshold() {
        registerInstance(1, InstanceStatus.UP);
        server.setProtectionThreshold(ordersQuery, 0.9);
        registerInstance(2, InstanceStatus.DOWN);
        server.post("/v1/ns/instance?ip=10.0.0.1&port=3&healthy=false&" + ordersQuery);
        ServiceView fetchedView = awaitFetchedInstances(3);
        assertThat(server.list(ordersQuery)).contains("\"reachProtectionThreshold\":true");
        assertThat(fetchedView.instances())
                .filteredOn(instance -> instance.port() == 2)
                .extracting(ServiceInstance::status)
                .containsExactly(InstanceStatus.DOWN);

        assertAllListsMatch(fetchedView);
    }

    @Test
    void serverRepeatsPushThatIsNotAcknowledged() {
        AtomicInteger pushes = new AtomicInteger();
        RecordingListener slowListener = new RecordingListener() {
            @Override
            public void onChange(ServiceView view) {
                if (view.instances().size() == 2 && pushes.incrementAndGet() == 1) {
                    RealTime.sleep(Duration.ofSeconds(7)); // Nacos waits 5 s for the acknowledgment.
                }
            }
        };
        registerInstance(1, InstanceStatus.UP);
        try (RegistryBackend subscriber =
                new NacosRegistryProvider().create(server.uri("poll=60m&namespace=" + namespace), CONTEXT)) {
            subscriber.watch(Set.of("orders"), slowListener);
            slowListener.awaitConfirmed("orders", 1);

            registerInstance(2, InstanceStatus.UP);

            await().until(() -> pushes.get() >= 2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pollsOnlyWhileGrpcPortIsBlocked(boolean refused) {
        if (refused) {
            grpc.refuse();
        } else {
            grpc.stall();
        }
        caller.watch(Set.of("orders", "users"), listener);
        listener.awaitKeepAlives(1);
        registerInstance(1, InstanceStatus.UP);
        listener.awaitView(view -> view.instances().size() == 1);

        grpc.heal();
        awaitEndOfPolling();

        grpc.refuse();
        registerInstance(2, InstanceStatus.UP);
        listener.awaitView(view -> view.instances().size() == 2);
        assertThat(listener.ends()).isZero();
        assertThat(listener.failures()).isEmpty();
    }

    @Test
    void retainsInstancesThatRestartHasLost() {
        registerInstance(1, InstanceStatus.UP);
        try (Rollcall rollcall = LongTimeouts.builder(uri(proxyPort))
                .retainLostInstances(Duration.ofMinutes(5))
                .build()) {
            DiscoveredService orders = rollcall.service("orders");
            orders.awaitInstances(1, AWAIT_TIMEOUT);
            caller.watch(Set.of("users"), listener);
            awaitEndOfPolling();

            server.restartEmpty();
            registerInstance(2, InstanceStatus.UP);

            orders.awaitInstances(2, AWAIT_TIMEOUT);
            assertThat(awaitFetchedInstances(1).instances())
                    .extracting(ServiceInstance::port)
                    .containsExactly(2);
        }
    }

    @Test
    void keepsStreamIfResponsesTakeThreeSeconds() throws IOException {
        BackendContext defaults = BackendContext.builder(TimeSource.system(), Duration.ofSeconds(2))
                .maxRequestTimeout(Duration.ofSeconds(8))
                .build();
        try (OverloadProxy proxy = new OverloadProxy(List.of(proxyPort, proxyPort + GRPC_OFFSET));
                RegistryBackend slowCaller = new NacosRegistryProvider().create(uri(proxy.port()), defaults)) {
            proxy.delayResponses(Duration.ofSeconds(3));
            slowCaller.watch(Set.of("orders", "users", "bills"), listener);
            awaitEndOfPolling();
            long requests = http.requests();

            listener.awaitKeepAlives(listener.keepAlives() + 10); // This time includes a ping.
            registerInstance(1, InstanceStatus.UP);

            listener.awaitView(view -> view.instances().size() == 1);
            assertThat(http.requests()).isEqualTo(requests);
            assertThat(listener.failures()).isEmpty();
        }
    }
}
