package io.rollcall.internal.lease;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.Pause;
import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.health.Health;
import io.rollcall.internal.registry.guard.GuardedRegistry;
import io.rollcall.internal.registry.guard.ReadRetry;
import io.rollcall.internal.registry.http.HttpRegistryProvider;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the registration loop, the failover layer and the backend together, on real sockets and threads. */
class LiveRegistryTest {
    private final VirtualClock registryTime = VirtualClock.create();
    private final MockRegistry registry = MockRegistry.builder()
            .clock(registryTime)
            .ttl(ofSeconds(2))
            .heartbeat(ofMillis(500))
            .start();
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor(
            task -> new Thread(task, "live-test-" + registry.port() + "-scheduler"));
    private final ExecutorService ioExecutor =
            Executors.newFixedThreadPool(3, task -> new Thread(task, "live-test-" + registry.port() + "-io"));
    private final RegistryBackend backend = new GuardedRegistry(
            List.of(new HttpRegistryProvider()
                    .create(registry.uri(), BackendContext.of(TimeSource.system(), ofSeconds(60)))),
            TimeSource.system(),
            Randomness.perThread(),
            Pause.timedBy(scheduler),
            new ReadRetry(null, null, Randomness.seeded(1)),
            new Listeners(List.of()));
    private final Registrar registrar = registrar(backend, ofSeconds(30));

    private Registrar registrar(Duration closeTimeout) {
        return registrar(backend, closeTimeout);
    }

    private Registrar registrar(RegistryBackend registryBackend, Duration closeTimeout) {
        return new Registrar(
                registryBackend,
                new SdkRuntime(TimeSource.system(), Randomness.perThread(), scheduler, ioExecutor, Runnable::run),
                new RegistrationConfig(null, ofMillis(50), closeTimeout, false),
                () -> "127.0.0.1",
                new Listeners(List.of()));
    }

    @AfterEach
    void stop() {
        registrar.close();
        backend.close();
        ioExecutor.shutdownNow();
        scheduler.shutdownNow();
        registry.close();
    }

    private static LeaseLoop register(Registrar registrar, ServiceInstance instance) {
        return registrar.register(registrar.fillDefaults(instance), () -> Health.UNCHECKED);
    }

    private static ServiceInstance orders(int port) {
        return ServiceInstance.named("orders").port(port).build();
    }

    @Test
    void registersAgainAfterRegistryRestart() {
        LeaseLoop registration = register(registrar, orders(80));
        registration.awaitUp(ofSeconds(60));

        registry.restartEmpty();

        await().until(() -> registry.instances("orders").size() == 1);
        await().until(() -> registration.state() == State.REGISTERED);
    }

    @Test
    void unresponsiveInstanceExpires() {
        LeaseLoop registration = register(registrar(ofSeconds(1)), orders(80));
        registration.awaitUp(ofSeconds(60));
        ioExecutor.shutdownNow();

        registryTime.advance(ofMillis(3_000));

        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void closedInstanceIsGone() {
        LeaseLoop registration = register(registrar, orders(80));
        registration.awaitUp(ofSeconds(60));

        registration.close();

        assertThat(registration.state()).isEqualTo(State.CLOSED);
        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void successorDoesNotWaitIfPredecessorClockWasAhead() {
        RegistrationRequest predecessor = RegistrationRequest.of("orders", "127.0.0.1", 79)
                .id("o-1")
                .generation(System.currentTimeMillis() + Duration.ofHours(1).toMillis())
                .build();
        for (int second = 0; second < 60; second++) {
            registry.register(predecessor);
            registryTime.advance(ofSeconds(1));
        }

        LeaseLoop successor =
                register(registrar, orders(80).toBuilder().id("o-1").build());

        successor.awaitUp(ofSeconds(60));
        assertThat(registry.instances("orders")).singleElement().matches(instance -> instance.port() == 80);
    }

    @Test
    void survivesAndReportsEarlyExecutorShutdown() {
        LeaseLoop registration = register(registrar(ofMillis(200)), orders(80));
        registration.awaitUp(ofSeconds(60));
        scheduler.shutdownNow();
        ioExecutor.shutdownNow();

        registration.close();

        assertThat(registration.state()).isEqualTo(State.ABANDONED);
    }

    @Test
    void registersWhenRegistryStartsLater() {
        registry.stop();
        LeaseLoop registration = register(registrar, orders(80));
        await().until(() -> registration.lastError() != null);

        registry.restart();

        registration.awaitUp(ofSeconds(60));
        assertThat(registry.instances("orders")).hasSize(1);
    }

    @Test
    void hungEndpointDelaysRegistrationsByItsTimeoutAndNoMore() throws IOException {
        BackendContext shortTimeout = BackendContext.of(TimeSource.system(), ofMillis(500));
        BackendContext longTimeout = BackendContext.of(TimeSource.system(), ofSeconds(60));
        HttpRegistryProvider http = new HttpRegistryProvider();
        try (ServerSocket unresponsiveServer = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                RegistryBackend failoverBackend = new GuardedRegistry(
                        List.of(
                                http.create(
                                        URI.create("http://127.0.0.1:" + unresponsiveServer.getLocalPort()),
                                        shortTimeout),
                                http.create(registry.uri(), longTimeout)),
                        TimeSource.system(),
                        () -> -1L,
                        Pause.timedBy(scheduler),
                        new ReadRetry(null, null, Randomness.seeded(1)),
                        new Listeners(List.of()));
                Registrar failoverRegistrar = registrar(failoverBackend, ofSeconds(30))) {
            List<? extends LeaseLoop> registrations = IntStream.rangeClosed(1, 100)
                    .mapToObj(port -> register(failoverRegistrar, orders(port)))
                    .toList();

            registrations.forEach(registration -> registration.awaitUp(ofSeconds(60)));

            assertThat(registry.instances("orders")).hasSize(100);
        }
    }

    @Test
    @Tag("extended")
    void thousandRegistrationsNeedNoExtraThreads() {
        backend.watch(Set.of("orders"), new RecordingListener());
        register(registrar, orders(80));
        List<? extends LeaseLoop> registrations = IntStream.rangeClosed(1, 1_000)
                .mapToObj(port -> register(
                        registrar,
                        ServiceInstance.named("service-" + port % 20).port(port).build()))
                .toList();
        registrations.forEach(registration -> registration.awaitUp(ofSeconds(300)));

        assertThat(registry.instances().size()).isEqualTo(1_001);
        // One thread schedules, three make calls, and one reads the stream. OkHttp adds two or three per process.
        assertThat(testThreadNames()).hasSizeLessThanOrEqualTo(5);

        registrar.close();
        assertThat(registry.instances().size()).isZero();
    }

    private List<String> testThreadNames() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.contains("live-test-" + registry.port() + "-")
                        || name.contains(registry.uri().getAuthority()))
                .toList();
    }
}
