package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.InvalidEntriesEvent;
import io.rollcall.event.RegistryCallEvent;
import io.rollcall.event.ServiceRefreshedEvent;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.request.Operation;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.LongTimeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Credentials, files and listeners of the builder. */
class SecureRollcallTest {

    @TempDir
    Path directory;

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @Test
    void allKindsOfCredentialsReachTheRegistry() throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "p,@ss\n");
        try (MockRegistry securedRegistry =
                MockRegistry.builder().token("p,@ss").start()) {
            String url = securedRegistry.uri().toString();

            assertAccepted(LongTimeouts.builder().registry(url).registryToken("p,@ss"));
            assertAccepted(LongTimeouts.builder().registry(url).registryToken(() -> "p,@ss"));
            assertAccepted(LongTimeouts.builder().registry(url).registryTokenFile(file));
            assertAccepted(LongTimeouts.builder().registry(url).registryBasicAuth("ann", "p,@ss"));
            assertAccepted(LongTimeouts.builder().registry(url.replace("http://", "http://ann:p,%40ss@")));
        }
    }

    private static void assertAccepted(RollcallBuilder builder) {
        try (Rollcall rollcall = builder.registryTimeout(AWAIT_TIMEOUT).build()) {
            assertThat(rollcall.services()).isEmpty();
        }
    }

    @Test
    void rejectsCredentialsInBothUrlAndBuilder() {
        assertThatThrownBy(() -> Rollcall.builder()
                        .registry("http://ann:pass@localhost")
                        .registryToken("t")
                        .build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not both")
                .hasMessageNotContaining("pass");
    }

    @Test
    void startsFromDiskSnapshotIfRegistryIsDown() {
        Rollcall provider = LongTimeouts.connect(registry.uri());
        provider.register(instance("u-1"));
        try (Rollcall first = connectWithSnapshots()) {
            first.service("users").awaitInstances(1, AWAIT_TIMEOUT);
            Path file = directory.resolve("snapshots/rollcall-users.json"); // close() waits only 2 s for the write.
            await().untilAsserted(() -> assertThat(file).content().contains("u-1"));
        }
        registry.stop();

        try (Rollcall second = connectWithSnapshots()) {
            ServiceSnapshot snapshot = second.service("users").snapshot();
            assertThat(snapshot.source()).isEqualTo(Source.DISK);
            assertThat(second.service("users").choose().id()).isEqualTo("u-1");

            registry.restart();

            await().until(() -> second.service("users").snapshot().source() != Source.DISK);
            assertThat(second.service("users").choose().id()).isEqualTo("u-1");
        }
        provider.close();
    }

    private Rollcall connectWithSnapshots() {
        return LongTimeouts.builder(registry.uri())
                .snapshotDirectory(directory.resolve("snapshots"))
                .build();
    }

    @Test
    void rejectsTwoKindsOfCredentials() {
        RollcallBuilder builder = Rollcall.builder().registryToken("t-1");

        assertThatThrownBy(() -> builder.registryBasicAuth("ann", "s3cret"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("credentials: registryToken and registryBasicAuth (expected: one of registryToken,"
                        + " registryTokenFile and registryBasicAuth). Next: remove one of the two.");
    }

    @Test
    void prefetchesServicesBeforeFirstLookup() {
        List<String> services = new CopyOnWriteArrayList<>();
        try (Rollcall rollcall = LongTimeouts.builder(registry.uri())
                .prefetch("users", "orders")
                .listener(new InstrumentationListener() {
                    @Override
                    public void onServiceRefreshed(ServiceRefreshedEvent event) {
                        services.add(event.snapshot().service());
                    }
                })
                .build()) {
            assertThat(rollcall).isNotNull();
            await().until(() -> services.containsAll(List.of("users", "orders")));
        }
    }

    @Test
    void listenersReceiveRequestsAndRejectedEntries() {
        registry.faults().on().respond(200, """
                {"serviceName":"users","revision":1,"instances":[{"ip":"evil/@host"},{},7]}""").untilCleared();
        List<Object> events = new CopyOnWriteArrayList<>();
        try (Rollcall rollcall = LongTimeouts.builder(registry.uri())
                .listener(new InstrumentationListener() {
                    @Override
                    public void onRegistryCall(RegistryCallEvent call) {
                        events.add(call.operation() + " " + call.service() + " " + (call.failure() == null));
                    }

                    @Override
                    public void onInvalidEntries(InvalidEntriesEvent event) {
                        events.add(event.service() + " refused " + event.count());
                    }
                })
                .build()) {
            assertThat(rollcall.service("users").instances()).isEmpty();
            assertThatThrownBy(rollcall::services).isInstanceOf(RegistryException.class);

            await().untilAsserted(() ->
                    assertThat(events).contains("users refused 3", "FETCH users true", "SERVICES null false"));
        }
    }

    @Test
    void attributesServiceListEntriesToNoService() {
        registry.faults().on(Operation.SERVICES).respond(200, """
                {"services":[{"name":"users"},{"name":"no/name"}]}""").untilCleared();
        List<InvalidEntriesEvent> events = new CopyOnWriteArrayList<>();
        MeterRegistry meters = new SimpleMeterRegistry();
        try (Rollcall rollcall = LongTimeouts.builder(registry.uri())
                .listener(RollcallMetrics.of(meters))
                .listener(new InstrumentationListener() {
                    @Override
                    public void onInvalidEntries(InvalidEntriesEvent event) {
                        events.add(event);
                    }
                })
                .build()) {
            assertThat(rollcall.services()).containsExactly("users");

            assertThat(events).containsExactly(new InvalidEntriesEvent(null, 1));
            assertThat(meters.get("rollcall.discovery.invalid.entries")
                            .counter()
                            .count())
                    .isEqualTo(1);
        }
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.named("users").id(id).host("127.0.0.1").port(1).build();
    }
}
