package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.PushedSnapshots;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Injects network faults between the SDK and a real registry. Each test asserts what callers see. */
class NetworkFaultsTest {
    private static final Duration TTL = Duration.ofMillis(1_500);

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final MockRegistry registry = closeLater(MockRegistry.builder()
            .ttl(TTL)
            .heartbeat(Duration.ofMillis(500))
            .sweepInterval(Duration.ofMillis(100))
            .start());

    @AfterEach
    void close() throws Exception {
        for (int i = resources.size() - 1; i >= 0; i--) {
            resources.get(i).close();
        }
    }

    @Test
    void skipsUnresponsiveEndpoint() throws IOException {
        TcpProxy stalledProxy = closeLater(TcpProxy.to(registry.uri()));
        stalledProxy.stall();
        Rollcall rollcall = closeLater(Rollcall.builder()
                .registry(stalledProxy.uri().toString(), registry.uri().toString())
                .registryTimeout(Duration.ofMillis(200))
                .build());
        HttpInstance server = closeLater(HttpInstance.start("user-service", "u-1"));

        rollcall.register(server.instance().build()).awaitUp(AWAIT_TIMEOUT);
        rollcall.service("user-service").awaitInstances(1, AWAIT_TIMEOUT);

        assertThat(failures(rollcall.httpClient(), 20)).isZero();
    }

    @Test
    void resolvesLocalAddressWhileRegistryRequestsHang() {
        TcpProxy stalledProxy = closeLater(TcpProxy.to(registry.uri()));
        stalledProxy.stall();
        Rollcall rollcall = closeLater(Rollcall.connect(stalledProxy.uri()));
        List.of("u-1", "u-2", "u-3").forEach(id -> rollcall.register(instance(id)));

        Registration orders =
                rollcall.register(ServiceInstance.named("orders").port(9_000).build());

        assertThat(orders.instance().host()).isEqualTo("127.0.0.1");
    }

    @Test
    void replacesHalfOpenWatch() {
        ShiftedTime time = new ShiftedTime();
        TcpProxy link = closeLater(TcpProxy.to(registry.uri()));
        Rollcall provider = closeLater(Rollcall.connect(registry.uri()));
        provider.register(instance("u-1")).awaitUp(AWAIT_TIMEOUT);
        PushedSnapshots pushes = new PushedSnapshots();
        DiscoveredService service = closeLater(Rollcall.builder()
                        .registry(link.uri().toString())
                        .registryTimeout(Duration.ofMillis(500))
                        .clock(time)
                        .listener(pushes)
                        .build())
                .service("user-service");
        pushes.awaitPush("user-service", 1);

        link.stallOpenConnections();
        provider.register(instance("u-2")).awaitUp(AWAIT_TIMEOUT);
        assertThat(service.instances()).hasSize(1);
        time.advance(Duration.ofSeconds(46));

        service.awaitInstances(2, AWAIT_TIMEOUT);
        provider.register(instance("u-3")).awaitUp(AWAIT_TIMEOUT);
        pushes.awaitPush("user-service", 3);
    }

    @Test
    void brokenConnectionsLoseNoRegistration() throws IOException {
        TcpProxy link = closeLater(TcpProxy.to(registry.uri()));
        Rollcall rollcall = closeLater(Rollcall.connect(link.uri()));
        HttpInstance server = closeLater(HttpInstance.start("user-service", "u-1"));
        rollcall.register(server.instance().build()).awaitUp(AWAIT_TIMEOUT);
        rollcall.service("user-service").awaitInstances(1, AWAIT_TIMEOUT);

        Set<Integer> sizes = new ConcurrentSkipListSet<>();
        int failedCalls = 0;
        for (int i = 0; i < 20; i++) {
            link.cut();
            failedCalls += failures(rollcall.httpClient(), 10);
            sizes.add(registry.instances("user-service").size());
            sizes.add(rollcall.service("user-service").instances().size());
        }

        assertThat(failedCalls).isZero();
        assertThat(sizes).containsExactly(1);
    }

    @Test
    void registersAgainAfterNetworkPartition() {
        TcpProxy link = closeLater(TcpProxy.to(registry.uri()));
        Rollcall provider = closeLater(Rollcall.builder()
                .registry(link.uri().toString())
                .registryTimeout(Duration.ofMillis(300))
                .build());
        Registration registration = provider.register(instance("u-1"));
        registration.awaitUp(AWAIT_TIMEOUT);
        AtomicInteger additions = new AtomicInteger();
        DiscoveredService service = closeLater(Rollcall.connect(registry.uri())).service("user-service");
        service.awaitInstances(1, AWAIT_TIMEOUT);
        service.onChange(change -> additions.addAndGet(change.added().size()));

        link.stall();
        await().until(() -> service.instances().isEmpty());
        assertThat(registry.instances("user-service")).isEmpty();
        assertThat(registration.state()).isEqualTo(Registration.State.LOST);
        link.heal();

        service.awaitInstances(1, AWAIT_TIMEOUT);
        registration.awaitUp(AWAIT_TIMEOUT);
        assertThat(additions).hasValue(1);
        assertThat(ids()).containsExactly("u-1");
    }

    @Test
    void delayedDeregistrationDoesNotRemoveReplacement() {
        TcpProxy link = closeLater(TcpProxy.to(registry.uri()));
        Rollcall oldClient = closeLater(Rollcall.builder()
                .registry(link.uri().toString())
                .registryTimeout(Duration.ofMillis(300))
                .drainDelay(Duration.ZERO)
                .build());
        Registration oldRegistration = oldClient.register(instance("u-1"));
        oldRegistration.awaitUp(AWAIT_TIMEOUT);
        link.stall();
        Thread closeThread = new Thread(oldRegistration::close);
        closeThread.start();

        closeLater(Rollcall.connect(registry.uri())).register(instance("u-1")).awaitUp(AWAIT_TIMEOUT);
        link.heal();
        await().until(() -> !closeThread.isAlive());

        assertThat(ids()).containsExactly("u-1");
    }

    private TreeSet<String> ids() {
        TreeSet<String> ids = new TreeSet<>();
        registry.instances("user-service").stream().map(RegisteredInstance::id).forEach(ids::add);
        return ids;
    }

    private static int failures(OkHttpClient http, int calls) throws IOException {
        int failures = 0;
        for (int i = 0; i < calls; i++) {
            try (Response response = http.newCall(
                            new Request.Builder().url("http://user-service/").build())
                    .execute()) {
                failures += response.isSuccessful() ? 0 : 1;
            }
        }
        return failures;
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.named("user-service")
                .id(id)
                .host("127.0.0.1")
                .port(9_000 + id.charAt(id.length() - 1))
                .build();
    }

    private <T extends AutoCloseable> T closeLater(T closeable) {
        resources.add(closeable);
        return closeable;
    }

    /** The system time plus an offset. */
    private static final class ShiftedTime implements TimeSource {
        private volatile long offsetNanos;

        void advance(Duration duration) {
            offsetNanos += duration.toNanos();
        }

        @Override
        public long nanoTime() {
            return TimeSource.system().nanoTime() + offsetNanos;
        }

        @Override
        public long currentTimeMillis() {
            return TimeSource.system().currentTimeMillis() + offsetNanos / 1_000_000;
        }
    }
}
