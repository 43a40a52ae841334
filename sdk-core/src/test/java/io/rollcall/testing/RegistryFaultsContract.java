package io.rollcall.testing;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.process.RegistryServer;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the backend faults against a real server, through the public API. For a backend that supports registration,
 * extend this class and supply a {@link RegistryServer}.
 *
 * <p>All tests share the server, and each test uses its own service.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("process")
public abstract class RegistryFaultsContract {
    /** How long callers may miss changes, plus a margin for a busy machine. */
    private static final Duration WATCH_RECOVERY_TIMEOUT = Duration.ofSeconds(30 + 5);

    private static final int FLEET_SIZE = 3;

    private final List<AutoCloseable> closeables = new ArrayList<>();
    private @Nullable RegistryServer server;

    /** For subclasses. */
    protected RegistryFaultsContract() {}

    /** Starts the server that all tests of the class share. The contract closes the server afterwards. */
    protected abstract RegistryServer launch();

    @BeforeAll
    final void launchServer() {
        server = launch();
    }

    @AfterAll
    final void closeServer() {
        if (server != null) {
            server.close();
        }
    }

    @AfterEach
    final void closeClients() throws Exception {
        for (int i = closeables.size() - 1; i >= 0; i--) {
            closeables.get(i).close();
        }
        closeables.clear();
    }

    /** Returns the shared server. */
    protected final RegistryServer server() {
        return Objects.requireNonNull(server);
    }

    private <T extends AutoCloseable> T closeAfterTest(T closeable) {
        closeables.add(closeable);
        return closeable;
    }

    private RollcallBuilder builderFor(URI registry) {
        return Rollcall.builder().registry(registry.toString()).drainDelay(Duration.ofMillis(500));
    }

    private Rollcall connectClient() {
        return closeAfterTest(builderFor(server().uri()).build());
    }

    private TcpProxy startProxy() {
        return closeAfterTest(TcpProxy.to(server().uri()));
    }

    private URI uriThrough(TcpProxy proxy) {
        URI direct = server().uri();
        return URI.create(direct.toString()
                .replace(
                        direct.getRawAuthority(), "127.0.0.1:" + proxy.address().getPort()));
    }

    private void assumeServerIsNeeded() {
        assumeTrue(server().isNeeded(), "no client needs it");
    }

    private static ServiceInstance instance(String service, int port) {
        return ServiceInstance.named(service)
                .id(service + "-1")
                .host("127.0.0.1")
                .port(port)
                .build();
    }

    private static void awaitNoInstanceUp(DiscoveredService service) {
        await().until(() -> service.instances().stream().noneMatch(instance -> instance.status() == InstanceStatus.UP));
    }

    @Test
    void closedInstanceIsRemovedPermanently() {
        TcpProxy proxy = startProxy();
        // On a busy machine, a caller may see a change one second late.
        Rollcall provider = closeAfterTest(
                builderFor(uriThrough(proxy)).drainDelay(Duration.ofSeconds(3)).build());
        DiscoveredService service = connectClient().service("closing");
        List<InstanceStatus> statuses = new CopyOnWriteArrayList<>();
        Registration registration = provider.register(instance("closing", 8080));
        service.awaitInstances(1, AWAIT_TIMEOUT);
        service.onChange(change -> change.after().instances().forEach(instance -> statuses.add(instance.status())));

        registration.close();
        awaitNoInstanceUp(service);
        proxy.cut();

        await().during(Duration.ofSeconds(2))
                .until(() ->
                        service.instances().stream().noneMatch(instance -> instance.status() == InstanceStatus.UP));
        assertThat(registration.state()).isEqualTo(State.CLOSED);
        if (provider.capabilities().containsAll(Set.of(Capability.STATUS, Capability.PUSH))) {
            assertThat(statuses).contains(InstanceStatus.DRAINING);
        }
    }

    @Test
    void retriesRemovalUntilRegistryReturns() {
        assumeServerIsNeeded();
        TcpProxy proxy = startProxy();
        Registration registration =
                closeAfterTest(builderFor(uriThrough(proxy)).build()).register(instance("removed", 8080));
        DiscoveredService service = connectClient().service("removed");
        service.awaitInstances(1, AWAIT_TIMEOUT);

        proxy.refuse();
        CompletableFuture<Void> closeFuture = CompletableFuture.runAsync(registration::close);
        await().until(() -> registration.lastError() != null);
        proxy.heal();

        closeFuture.join();
        assertThat(registration.state()).isEqualTo(State.CLOSED);
        awaitNoInstanceUp(service);
    }

    @Test
    void callersUseNewestInstance() {
        DiscoveredService service = connectClient().service("changing");
        Registration predecessor = connectClient()
                .register(
                        instance("changing", 8080).toBuilder().version("1.4.0").build());
        service.awaitInstances(1, AWAIT_TIMEOUT);

        predecessor.update(change -> change.version("1.5.0"));
        predecessor.update(change -> change.version("1.6.0"));
        await().until(() -> "1.6.0".equals(onlyInstance(service).version()));

        Registration successor = connectClient().register(instance("changing", 8081));
        await().until(() -> ports(service).equals(List.of(8081)));
        await().until(() -> predecessor.state() == State.SUPERSEDED);
        predecessor.close();

        assertThat(successor.state()).isEqualTo(State.REGISTERED);
        assertThat(onlyInstance(service).port()).isEqualTo(8081);
    }

    @Test
    void replicasWithOneDefaultIdOutliveTheNewest() {
        ServiceInstance replica =
                ServiceInstance.named("replicated").host("127.0.0.1").port(8080).build();
        Registration older = connectWithFrequentHeartbeats().register(replica);
        older.awaitUp(AWAIT_TIMEOUT);
        DiscoveredService service = connectClient().service("replicated");
        service.awaitInstances(1, AWAIT_TIMEOUT);
        Registration newer = connectClient().register(replica);
        newer.awaitUp(AWAIT_TIMEOUT);

        await().until(() -> !older.instance().id().equals(replica.id()));
        older.awaitUp(AWAIT_TIMEOUT);
        awaitOnly(service, newer);
        newer.close();

        awaitOnly(service, older);
        assertThat(older.instance().generation()).isLessThan(newer.instance().generation());
    }

    @Test
    void startingReplicaLeavesTheAddressInUse() {
        assumeTrue(server().holdsSeveralEntriesPerAddress(), "a newer replica replaces the entry");
        assumeTrue(connectClient().capabilities().contains(Capability.STATUS), "it lists only instances that are UP");
        Registration older = connectClient().register(instance("scaled", 8080));
        DiscoveredService service = connectClient().service("scaled");
        service.awaitInstances(1, AWAIT_TIMEOUT);

        connectClient()
                .register(instance("scaled", 8080).toBuilder()
                        .id("scaled-2")
                        .status(InstanceStatus.STARTING)
                        .build());

        await().until(() -> !service.snapshot().invalidEntries().isEmpty()); // Both are listed.
        awaitOnly(service, older);
    }

    /** Some backends detect a newer process only on every tenth heartbeat. */
    private Rollcall connectWithFrequentHeartbeats() {
        return closeAfterTest(builderFor(server().uri())
                .heartbeatInterval(Duration.ofMillis(200))
                .build());
    }

    private static void awaitOnly(DiscoveredService service, Registration registration) {
        await().untilAsserted(() -> assertThat(service.instances())
                .extracting(ServiceInstance::id, ServiceInstance::status)
                .containsExactly(tuple(registration.instance().id(), InstanceStatus.UP)));
    }

    private static List<Integer> ports(DiscoveredService service) {
        return service.instances().stream().map(ServiceInstance::port).toList();
    }

    private static ServiceInstance onlyInstance(DiscoveredService service) {
        assertThat(service.instances()).hasSize(1);
        return service.instances().get(0);
    }

    @ParameterizedTest(name = "with its data: {0}")
    @ValueSource(booleans = {false, true})
    void recoversAfterRegistryIsKilled(boolean withData) {
        assumeTrue(server().keepsData() || !withData, "it keeps no data");
        Fleet fleet =
                closeAfterTest(new Fleet(withData ? "kept" : "emptied", FLEET_SIZE, () -> builderFor(server().uri())));
        fleet.register();
        fleet.startCalls();

        server().kill();
        fleet.awaitCalls(75); // 1.5 s is long enough for a client that polls every second to notice.
        if (withData) {
            server().restart();
        } else {
            server().restartEmpty();
        }

        connectClient().service(fleet.service()).awaitInstances(FLEET_SIZE, AWAIT_TIMEOUT);
        await().until(fleet::isRegistered);
        fleet.register(); // Callers must see new instances again.
        await().until(() -> fleet.knownInstances() == 2 * FLEET_SIZE);
        assertThat(fleet.failedCalls()).as("of %d calls", fleet.calls()).isZero();
        assertThat(fleet.minKnownInstances()).isEqualTo(FLEET_SIZE);
    }

    @Test
    void emptiedRegistryLosesNoInstance() {
        assumeServerIsNeeded();
        DiscoveredService service = connectClient().service("returning");
        List<TcpProxy> proxies = new ArrayList<>();
        for (int i = 0; i < FLEET_SIZE; i++) {
            TcpProxy proxy = startProxy();
            proxies.add(proxy);
            closeAfterTest(builderFor(uriThrough(proxy)).build())
                    .register(instance("returning", 8080 + i).toBuilder()
                            .id("returning-" + i)
                            .build());
        }
        service.awaitInstances(FLEET_SIZE, AWAIT_TIMEOUT);
        List<Integer> instanceCounts = new CopyOnWriteArrayList<>();
        service.onChange(change -> instanceCounts.add(change.after().instances().size()));

        proxies.forEach(TcpProxy::refuse);
        server().kill();
        server().restartEmpty();
        awaitListed(service, 0);
        for (int i = 0; i < FLEET_SIZE; i++) {
            proxies.get(i).heal();
            awaitListed(service, i + 1);
        }

        assertThat(instanceCounts).allMatch(size -> size == FLEET_SIZE);
    }

    @Test
    void twoEndpointsShareOneHistory() {
        assumeServerIsNeeded();
        Rollcall provider = closeAfterTest(
                builderFor(server().uri()).drainDelay(Duration.ZERO).build());
        List<Registration> registrations = new ArrayList<>();
        TwoEndpoints endpoints = closeAfterTest(new TwoEndpoints(server().uri(), port -> {
            Registration next = provider.register(ServiceInstance.named(TwoEndpoints.SERVICE)
                    .host("127.0.0.1")
                    .port(port)
                    .build());
            next.awaitUp(AWAIT_TIMEOUT);
            registrations.forEach(Registration::close);
            registrations.add(next);
        }));

        endpoints.verifyContract(() -> {
            registrations.forEach(Registration::close);
            server().kill();
            server().restartEmpty();
        });
    }

    /** Waits until the registry lists this many instances, ignoring instances that callers only retain. */
    private static void awaitListed(DiscoveredService service, int count) {
        await().until(() -> service.instances().size() - service.retained().size() == count);
    }

    @Test
    void expiresUnresponsiveInstance() {
        assumeServerIsNeeded();
        TcpProxy proxy = startProxy();
        DiscoveredService service = connectClient().service("silent");
        Rollcall provider = closeAfterTest(builderFor(uriThrough(proxy)).build());
        long futureMillis = System.currentTimeMillis() + Duration.ofHours(1).toMillis();
        provider.register(
                instance("silent", 8080).toBuilder().generation(futureMillis).build());
        service.awaitInstances(1, AWAIT_TIMEOUT);

        proxy.stall();
        awaitNoInstanceUp(service);
        Registration successor = connectClient().register(instance("silent", 8081));

        successor.awaitUp(AWAIT_TIMEOUT);
        await().until(() -> ports(service).equals(List.of(8081)));
        proxy.refuse(); // It stays dead.
    }

    @Test
    void keepsCallingInstancesCutOffFromRegistry() {
        assumeServerIsNeeded();
        TcpProxy proxy = startProxy();
        Fleet fleet = closeAfterTest(
                new Fleet("still", FLEET_SIZE, () -> builderFor(uriThrough(proxy)), () -> builderFor(server().uri())));
        fleet.register();
        fleet.startCalls();

        proxy.stall();
        await().until(() -> !fleet.isRegistered());
        fleet.awaitCalls(100);
        proxy.heal();

        await().until(fleet::isRegistered);
        connectClient().service(fleet.service()).awaitInstances(FLEET_SIZE, AWAIT_TIMEOUT);
        assertThat(fleet.failedCalls()).as("of %d calls", fleet.calls()).isZero();
    }

    @Test
    void replacesWatchWithHalfOpenConnection() {
        TcpProxy proxy = startProxy();
        DiscoveredService service =
                closeAfterTest(builderFor(uriThrough(proxy)).build()).service("stranded");
        Rollcall provider = connectClient();
        provider.register(instance("stranded", 8080));
        service.awaitInstances(1, AWAIT_TIMEOUT);

        proxy.stallOpenConnections();
        provider.register(
                instance("stranded", 8081).toBuilder().id("stranded-2").build());

        service.awaitInstances(2, WATCH_RECOVERY_TIMEOUT);
    }

    @Test
    void timesOutRequestWithoutResponse() {
        assumeServerIsNeeded();
        TcpProxy proxy = startProxy();
        Rollcall caller = closeAfterTest(builderFor(uriThrough(proxy))
                .registryTimeout(Duration.ofSeconds(1))
                .build());
        caller.services();

        proxy.stall();

        assertThat(CompletableFuture.supplyAsync(caller::services))
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableThat()
                .as("a request without an answer, with a BackendContext.requestTimeout() of 1 s")
                .withCauseInstanceOf(RegistryException.class);
    }

    @Test
    void skipsOnlyInvalidEntry() {
        Rollcall caller = connectClient();
        caller.service("other").ready();
        server().addIllegalEntry("mixed");
        Rollcall provider = connectClient();

        provider.register(instance("mixed", 8080));
        provider.register(instance("other", 8081));

        caller.service("mixed").awaitInstances(1, AWAIT_TIMEOUT);
        caller.service("other").awaitInstances(1, AWAIT_TIMEOUT);
        assertThat(onlyInstance(caller.service("mixed")).port()).isEqualTo(8080);
        await().until(() -> caller.services().containsAll(List.of("mixed", "other")));
    }
}
