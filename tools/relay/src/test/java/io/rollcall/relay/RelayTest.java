package io.rollcall.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.registration.Registration;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.Patient;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RelayTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final MockRegistry upstream = opened(MockRegistry.builder()
            .refreshCallers(false)
            .ttl(Duration.ofHours(1))
            .start());

    private <T extends AutoCloseable> T opened(T closeable) {
        open.push(closeable);
        return closeable;
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private RelayBuilder relay() {
        return Relay.to(Patient.to(upstream.uri()));
    }

    private Rollcall client(Relay relay) {
        return opened(Patient.to(relay.uri()).drainDelay(Duration.ZERO).build());
    }

    private static ServiceInstance instance(String service, int port) {
        return ServiceInstance.named(service)
                .host("10.0.0.1")
                .port(port)
                .version("1.4.0")
                .build();
    }

    @Test
    void firstLocalCallFindsUpstreamInstance() {
        upstream.register(RegistrationRequest.of("users", "10.0.0.1", 80).build());
        Relay relay = opened(relay().start());

        assertThat(client(relay).service("users").choose().port()).isEqualTo(80);
    }

    @Test
    void firstLocalCallWaitsForSlowUplink() throws Exception {
        upstream.register(RegistrationRequest.of("users", "10.0.0.1", 80).build());
        TcpProxy line = opened(TcpProxy.to(upstream.uri()));
        Relay relay = opened(Relay.to(Patient.to(line.uri())).start());
        line.stall();
        CompletableFuture<ServiceSnapshot> first =
                client(relay).service("users").ready().toCompletableFuture();
        HttpRequest list = HttpRequest.newBuilder(relay.uri().resolve("/services/users/instances"))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(list, BodyHandlers.discarding())
                        .statusCode())
                .as("neither a list nor an error, after a second")
                .isEqualTo(202);
        assertThat(first).isNotDone();

        line.heal();

        assertThat(first)
                .succeedsWithin(LIMIT)
                .matches(users -> users.instances().size() == 1);
    }

    @Test
    void serviceIsUnknownWhileTheRegistryUpstreamIsDown() {
        upstream.stop();
        Relay relay = opened(relay().start());
        Rollcall client = client(relay);

        assertThatThrownBy(() -> client.service("users").choose())
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("the upstream registry does not respond");

        client.register(instance("till", 1)).awaitUp(LIMIT);
        assertThat(client.service("till").choose().port()).as("the relay works").isEqualTo(1);
    }

    @Test
    void usesConnectedRelayIfOtherRelayIsOffline() {
        upstream.register(RegistrationRequest.of("users", "10.0.0.1", 80).build());
        TcpProxy line = opened(TcpProxy.to(upstream.uri()));
        line.refuse();
        Relay cutOff = opened(
                Relay.to(Rollcall.builder().registry(line.uri().toString())).start());
        Relay other = opened(relay().start());

        for (int process = 0; process < 8; process++) { // Each client orders the two relays differently.
            Rollcall client = opened(Rollcall.builder()
                    .registry(cutOff.uri().toString(), other.uri().toString())
                    .registryTimeout(LIMIT)
                    .build());
            assertThat(client.service("users").choose().port()).isEqualTo(80);
        }
    }

    @Test
    void serviceWithoutInstancesIsKnownOnceTheRegistryUpstreamResponds() {
        upstream.stop();
        Relay relay = opened(relay().start());
        Rollcall client = client(relay);
        assertThatThrownBy(() -> client.service("users").choose()).isInstanceOf(RegistryException.class);

        upstream.restart();

        await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(RegistryException.class)
                .until(() -> client.service("users").instances().isEmpty());
    }

    @Test
    void changesUpstreamReachTheSite() {
        Relay relay = opened(relay().start());
        Rollcall client = client(relay);
        assertThat(client.service("users").instances()).isEmpty();

        upstream.register(
                RegistrationRequest.of("users", "10.0.0.1", 80).id("a").build());
        client.service("users").awaitInstances(1, LIMIT);
        upstream.deregister("users", "a");

        await().until(() -> client.service("users").instances().isEmpty());
    }

    @Test
    void onlyNamedServicesAreRegisteredUpstream() {
        Relay relay = opened(relay().register("till-*").start());
        Rollcall client = client(relay);

        client.register(instance("printer", 1)).awaitUp(LIMIT);
        client.register(instance("till-7", 2)).awaitUp(LIMIT);

        await().until(() -> upstream.instances("till-7").size() == 1);
        assertThat(upstream.services()).hasSize(1);
        assertThat(upstream.instances("till-7").get(0).metadata()).containsEntry("version", "1.4.0");
    }

    @Test
    void deregistersUpstreamWhenInstanceLeavesSite() {
        Relay relay = opened(relay().register("till").start());
        Registration till = client(relay).register(instance("till", 1));
        await().until(() -> upstream.instances("till").size() == 1);

        till.drain();
        await().until(() -> upstream.instances("till").get(0).status() == RegisteredStatus.DRAINING);
        till.close();

        await().until(() -> upstream.instances("till").isEmpty());
    }

    @Test
    void drainsLocalInstanceWhileUpstreamOverrideIsSet() {
        Relay relay = opened(relay().register("till").start());
        Rollcall client = client(relay);
        ServiceInstance till = client.register(instance("till", 1)).instance();
        await().until(() -> upstream.instances("till").size() == 1);

        upstream.drain("till", till.id(), true);
        await().until(() -> status(client) == InstanceStatus.DRAINING);
        upstream.drain("till", till.id(), false);

        await().until(() -> status(client) == InstanceStatus.UP);
        assertThat(upstream.instances("till").get(0).status()).isEqualTo(RegisteredStatus.UP);
    }

    @Test
    void instanceRestartedDuringOperatorDrainIsUpAfterwards() {
        Relay relay = opened(relay().register("till").start());
        Rollcall client = client(relay);
        try (Rollcall first = client(relay)) {
            first.register(instance("till", 1));
            await().until(() -> upstream.instances("till").size() == 1);
            upstream.drain("till", upstream.instances("till").get(0).id(), true);
            await().until(() -> status(client) == InstanceStatus.DRAINING);
        }
        await().until(() -> upstream.instances("till").isEmpty());

        String id = client.register(instance("till", 1)).instance().id();
        await().until(() -> upstream.instances("till").size() == 1);
        upstream.drain("till", id, false);

        await().until(() -> status(client) == InstanceStatus.UP);
    }

    @Test
    void keepsUpstreamOverrideAfterRelayRestart(@TempDir Path data) {
        String id;
        try (Relay first = relay().register("till").dataDirectory(data).start()) {
            Rollcall client = client(first);
            id = client.register(instance("till", 1)).instance().id();
            await().until(() -> upstream.instances("till").size() == 1);
            upstream.drain("till", id, true);
            await().until(() -> status(client) == InstanceStatus.DRAINING);
        }

        Rollcall client =
                client(opened(relay().register("till").dataDirectory(data).start()));
        client.register(instance("till", 1)).awaitUp(LIMIT);

        assertThat(status(client)).isEqualTo(InstanceStatus.DRAINING);
        upstream.drain("till", id, false);
        await().until(() -> status(client) == InstanceStatus.UP);
    }

    private static InstanceStatus status(Rollcall client) {
        return client.service("till").instances().get(0).status();
    }

    @Test
    void restartsWithoutTheRegistryUpstream(@TempDir Path data) {
        upstream.register(RegistrationRequest.of("users", "10.0.0.1", 80).build());
        try (Relay first = relay().dataDirectory(data).start()) {
            client(first).service("users").awaitInstances(1, LIMIT);
            client(first).register(instance("till", 1)).awaitUp(LIMIT);
        }
        upstream.stop();

        Rollcall client = client(opened(relay().dataDirectory(data).start()));

        assertThat(client.service("users").choose().port()).isEqualTo(80);
        assertThat(client.service("till").instances()).hasSize(1);
    }

    @Test
    void doesNotRestoreRemovedInstanceAfterOfflineRestart(@TempDir Path data) {
        try (Relay first = relay().register("till").dataDirectory(data).start()) {
            Rollcall client = client(first);
            Registration ending = client.register(instance("till", 1));
            client.register(instance("till", 2));
            client.service("till").awaitInstances(2, LIMIT);
            await().until(() -> upstream.instances("till").size() == 2);
            upstream.stop();
            ending.close();
            await().until(() -> client.service("till").instances().size() == 1);
        }

        Rollcall client =
                client(opened(relay().register("till").dataDirectory(data).start()));

        assertThat(client.service("till").instances())
                .extracting(ServiceInstance::port)
                .containsExactly(2);
    }

    @Test
    void watchesAndRegistersThroughAnotherRelay() {
        Relay region = opened(relay().register("*").start());
        Relay site = opened(Relay.to(Patient.to(region.uri())).register("till").start());
        Rollcall client = client(site);
        upstream.register(RegistrationRequest.of("users", "10.0.0.1", 80).build());

        client.service("users").awaitInstances(1, LIMIT);
        Registration till = client.register(instance("till", 1));
        await().until(() -> upstream.instances("till").size() == 1);
        client.service("till").awaitInstances(1, LIMIT);
        upstream.drain("till", till.instance().id(), true);
        await().until(() -> status(client) == InstanceStatus.DRAINING);
        till.close();
        await().until(() -> upstream.instances("till").isEmpty());
    }
}
