package io.rollcall.internal.registry.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.Pause;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.registry.guard.GuardedRegistry;
import io.rollcall.internal.registry.guard.ReadRetry;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.random.Randomness;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.Watch;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.testing.SecondLoopback;
import io.rollcall.testing.VirtualScheduler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A watched registry whose name resolves to another address while the old one still responds. */
class MovedRegistryTest {
    private static final String OLD_ADDRESS = "127.0.0.1";
    private static final String NEW_ADDRESS = "127.0.0.2";

    private final VirtualScheduler time = new VirtualScheduler();
    private final RecordingListener listener = new RecordingListener();
    private final AtomicInteger lookups = new AtomicInteger();
    private volatile List<String> addresses = List.of(OLD_ADDRESS);
    private MockRegistry oldRegistry;
    private MockRegistry newRegistry;
    private RegistryBackend backend;

    @BeforeAll
    static void checkLoopback() {
        SecondLoopback.assumeAvailable(NEW_ADDRESS);
    }

    @BeforeEach
    void start() {
        Duration keepAlive = Duration.ofMillis(50);
        oldRegistry = MockRegistry.builder()
                .refreshCallers(false)
                .streamKeepAlive(keepAlive)
                .allowedHosts("moving.example")
                .start();
        newRegistry = MockRegistry.builder()
                .refreshCallers(false)
                .streamKeepAlive(keepAlive)
                .allowedHosts("moving.example")
                .host(NEW_ADDRESS)
                .port(oldRegistry.port())
                .start();
        backend = connect("moving.example");
    }

    @AfterEach
    void stop() {
        backend.close();
        oldRegistry.close();
        newRegistry.close();
    }

    private RegistryBackend connect(String host) {
        HttpRegistry endpoint = new HttpRegistry(
                RegistryEndpoint.of(URI.create("http://" + host + ":" + oldRegistry.port())),
                BackendContext.of(time, Duration.ofSeconds(60)),
                Duration.ofSeconds(15),
                this::lookup);
        return new GuardedRegistry(
                List.of(endpoint),
                time,
                Randomness.seeded(1),
                Pause.timedBy(time),
                new ReadRetry(null, null, Randomness.seeded(1)),
                new Listeners(List.of()));
    }

    private List<InetAddress> lookup(String host) throws UnknownHostException {
        List<String> currentAddresses = addresses; // The test may change them as soon as the lookup is counted.
        lookups.incrementAndGet();
        if (currentAddresses.isEmpty()) {
            throw new UnknownHostException(host);
        }
        return currentAddresses.stream()
                .map(address -> new InetSocketAddress(address, 0).getAddress())
                .toList();
    }

    private Watch watch(RecordingListener receiver) {
        Watch watch = backend.watch(Set.of("orders"), receiver);
        receiver.awaitView(view -> true);
        return watch;
    }

    /** Waits until the next lookup starts, which means that the previous lookup has completed. */
    private void awaitLookup() {
        int initialLookups = lookups.get();
        time.advance(DnsWatch.LOOKUP_INTERVAL);
        await().until(() -> lookups.get() > initialLookups);
    }

    @Test
    void reportsAddressChangeIfRegistryMoves() {
        Watch oldWatch = watch(listener);
        addresses = List.of(NEW_ADDRESS);
        awaitLookup();
        awaitLookup();
        await().until(() -> listener.moves() == 1);
        assertThat(listener.ends()).isZero();

        RecordingListener newListener = new RecordingListener();
        Watch newWatch = watch(newListener);
        oldWatch.close();

        assertThat(newListener.views().get(0).incarnation()).isEqualTo(newRegistry.incarnation());
        awaitLookup();
        awaitLookup();
        awaitLookup();
        assertThat(newListener.moves()).isZero();
        newWatch.close();
    }

    @Test
    void callsUseNewAddressOnceNewWatchConnects() {
        Watch oldWatch = watch(listener);
        assertThat(fetchIncarnation()).isEqualTo(oldRegistry.incarnation());
        addresses = List.of(NEW_ADDRESS);
        awaitLookup();
        awaitLookup();
        await().until(() -> listener.moves() == 1);
        assertThat(fetchIncarnation())
                .as("the new address is not confirmed yet")
                .isEqualTo(oldRegistry.incarnation());

        Watch newWatch = watch(new RecordingListener());

        assertThat(fetchIncarnation()).isEqualTo(newRegistry.incarnation());
        oldWatch.close();
        newWatch.close();
    }

    @Test
    void ignoresReorderedAndAdditionalAddresses() {
        Watch watch = watch(listener);
        for (List<String> newAddresses :
                List.of(List.of(NEW_ADDRESS, OLD_ADDRESS), List.of(OLD_ADDRESS, NEW_ADDRESS), List.of(OLD_ADDRESS))) {
            addresses = newAddresses;
            awaitLookup();
            awaitLookup();
        }
        awaitLookup();
        assertThat(listener.moves()).isZero();
        watch.close();
    }

    @Test
    void ignoresOccasionallyMissingAddress() {
        Watch watch = watch(listener);
        for (int i = 0; i < 3; i++) {
            addresses = List.of(NEW_ADDRESS);
            awaitLookup();
            addresses = List.of(OLD_ADDRESS);
            awaitLookup();
        }
        assertThat(listener.moves()).isZero();
        watch.close();
    }

    @Test
    void ignoresDnsFailure() {
        Watch watch = watch(listener);
        addresses = List.of();
        for (int i = 0; i < 5; i++) {
            awaitLookup();
        }
        oldRegistry.register(RegistrationRequest.of("orders", "10.0.0.1", 80).build());

        listener.awaitView(view -> view.instances().size() == 1);
        assertThat(listener.moves()).isZero();
        assertThat(listener.ends()).isZero();
        watch.close();
    }

    @Test
    void doesNotResolveIpLiteral() {
        backend.close();
        backend = connect(OLD_ADDRESS);
        Watch watch = watch(listener);
        time.advance(Duration.ofHours(1));
        listener.awaitKeepAlives(listener.keepAlives() + 2);

        assertThat(lookups).hasValue(0);
        watch.close();
    }

    private @Nullable String fetchIncarnation() {
        return backend.fetch("orders", null).orElseThrow().incarnation();
    }
}
