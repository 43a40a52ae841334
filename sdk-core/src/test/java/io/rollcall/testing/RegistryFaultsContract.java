package io.rollcall.testing;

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
 * Tests the backend faults from tests/faults.md against a real server, through the public API. For a backend that
 * supports registration, extend this class and supply a {@link RegistryServer}.
 *
 * <p>All tests share the server, and each test uses its own service.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("process")
public abstract class RegistryFaultsContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** How long callers may miss changes, plus a margin for a busy machine. */
    private static final Duration SILENCE = Duration.ofSeconds(30 + 5);

    private static final int FLEET = 3;

    private final List<AutoCloseable> open = new ArrayList<>();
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
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
        open.clear();
    }

    /** Returns the shared server. */
    protected final RegistryServer server() {
        return Objects.requireNonNull(server);
    }

    private <T extends AutoCloseable> T opened(T closeable) {
        open.add(closeable);
        return closeable;
    }

    private RollcallBuilder to(URI registry) {
        return Rollcall.builder().registry(registry.toString()).drainDelay(Duration.ofMillis(500));
    }

    private Rollcall connected() {
        return opened(to(server().uri()).build());
    }

    private TcpProxy network() {
        return opened(TcpProxy.to(server().uri()));
    }

    private URI through(TcpProxy network) {
        URI direct = server().uri();
        return URI.create(direct.toString()
                .replace(
                        direct.getRawAuthority(),
                        "127.0.0.1:" + network.address().getPort()));
    }

    private void needsItsServer() {
        assumeTrue(server().isNeeded(), "no client needs it");
    }

    private static ServiceInstance instance(String service, int port) {
        return ServiceInstance.named(service)
                .id(service + "-1")
                .host("127.0.0.1")
                .port(port)
                .build();
    }

    private static void awaitNone(DiscoveredService service) {
        await().atMost(TIMEOUT)
                .until(() -> service.instances().stream().noneMatch(one -> one.status() == InstanceStatus.UP));
    }

    @Test
    @Tag("F01")
    @Tag("F02")
    @Tag("F04")
    @Tag("F07")
    void closedInstanceIsRemovedPermanently() {
        TcpProxy network = network();
        // On a busy machine, a caller may see a change one second late.
        Rollcall provider =
                opened(to(through(network)).drainDelay(Duration.ofSeconds(3)).build());
        DiscoveredService closing = connected().service("closing");
        List<InstanceStatus> seen = new CopyOnWriteArrayList<>();
        Registration registration = provider.register(instance("closing", 8080));
        closing.awaitInstances(1, TIMEOUT);
        closing.onChange(change -> change.after().instances().forEach(one -> seen.add(one.status())));

        registration.close();
        awaitNone(closing);
        network.cut();

        await().during(Duration.ofSeconds(2))
                .atMost(TIMEOUT)
                .until(() -> closing.instances().stream().noneMatch(one -> one.status() == InstanceStatus.UP));
        assertThat(registration.state()).isEqualTo(State.CLOSED);
        if (provider.capabilities().containsAll(Set.of(Capability.STATUS, Capability.PUSH))) {
            assertThat(seen).contains(InstanceStatus.DRAINING);
        }
    }

    @Test
    @Tag("F05")
    void retriesRemovalUntilRegistryReturns() {
        needsItsServer();
        TcpProxy network = network();
        Registration registration = opened(to(through(network)).build()).register(instance("removed", 8080));
        DiscoveredService removed = connected().service("removed");
        removed.awaitInstances(1, TIMEOUT);

        network.refuse();
        CompletableFuture<Void> closed = CompletableFuture.runAsync(registration::close);
        await().atMost(TIMEOUT).until(() -> registration.lastError() != null);
        network.heal();

        closed.join();
        assertThat(registration.state()).isEqualTo(State.CLOSED);
        awaitNone(removed);
    }

    @Test
    @Tag("F06")
    @Tag("F10")
    @Tag("F27")
    @Tag("F28")
    void callersUseNewestInstance() {
        DiscoveredService changing = connected().service("changing");
        Registration before = connected()
                .register(
                        instance("changing", 8080).toBuilder().version("1.4.0").build());
        changing.awaitInstances(1, TIMEOUT);

        before.update(change -> change.version("1.5.0"));
        before.update(change -> change.version("1.6.0"));
        await().atMost(TIMEOUT).until(() -> "1.6.0".equals(only(changing).version()));

        Registration after = connected().register(instance("changing", 8081));
        await().atMost(TIMEOUT).until(() -> ports(changing).equals(List.of(8081)));
        await().atMost(TIMEOUT).until(() -> before.state() == State.SUPERSEDED);
        before.close();

        assertThat(after.state()).isEqualTo(State.REGISTERED);
        assertThat(only(changing).port()).isEqualTo(8081);
    }

    @Test
    @Tag("F79")
    void replicasWithOneDefaultIdOutliveTheNewest() {
        ServiceInstance replica =
                ServiceInstance.named("replicated").host("127.0.0.1").port(8080).build();
        Registration older = withFrequentHeartbeats().register(replica);
        older.awaitUp(TIMEOUT);
        DiscoveredService replicated = connected().service("replicated");
        replicated.awaitInstances(1, TIMEOUT);
        Registration newer = connected().register(replica);
        newer.awaitUp(TIMEOUT);

        await().atMost(TIMEOUT).until(() -> !older.instance().id().equals(replica.id()));
        older.awaitUp(TIMEOUT);
        awaitOnly(replicated, newer);
        newer.close();

        awaitOnly(replicated, older);
        assertThat(older.instance().generation()).isLessThan(newer.instance().generation());
    }

    @Test
    @Tag("F79")
    void startingReplicaLeavesTheAddressInUse() {
        assumeTrue(server().holdsSeveralEntriesPerAddress(), "a newer replica replaces the entry");
        assumeTrue(connected().capabilities().contains(Capability.STATUS), "it lists only instances that are UP");
        Registration older = connected().register(instance("scaled", 8080));
        DiscoveredService scaled = connected().service("scaled");
        scaled.awaitInstances(1, TIMEOUT);

        connected()
                .register(instance("scaled", 8080).toBuilder()
                        .id("scaled-2")
                        .status(InstanceStatus.STARTING)
                        .build());

        await().atMost(TIMEOUT).until(() -> !scaled.snapshot().invalidEntries().isEmpty()); // Both are listed.
        awaitOnly(scaled, older);
    }

    /** Some backends detect a newer process only on every tenth heartbeat. */
    private Rollcall withFrequentHeartbeats() {
        return opened(
                to(server().uri()).heartbeatInterval(Duration.ofMillis(200)).build());
    }

    private static void awaitOnly(DiscoveredService service, Registration registration) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(service.instances())
                        .extracting(ServiceInstance::id, ServiceInstance::status)
                        .containsExactly(tuple(registration.instance().id(), InstanceStatus.UP)));
    }

    private static List<Integer> ports(DiscoveredService service) {
        return service.instances().stream().map(ServiceInstance::port).toList();
    }

    private static ServiceInstance only(DiscoveredService service) {
        assertThat(service.instances()).hasSize(1);
        return service.instances().get(0);
    }

    @ParameterizedTest(name = "with its data: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("F08")
    @Tag("F09")
    @Tag("F12")
    @Tag("F20")
    @Tag("F26")
    void recoversAfterRegistryIsKilled(boolean withData) {
        assumeTrue(server().keepsData() || !withData, "it keeps no data");
        Fleet fleet = opened(new Fleet(withData ? "kept" : "emptied", FLEET, () -> to(server().uri())));
        fleet.register();
        fleet.keepCalling();

        server().kill();
        fleet.awaitCalls(75); // 1.5 s is long enough for a client that polls every second to notice.
        if (withData) {
            server().restart();
        } else {
            server().restartEmpty();
        }

        connected().service(fleet.service()).awaitInstances(FLEET, TIMEOUT);
        await().atMost(TIMEOUT).until(fleet::isRegistered);
        fleet.register(); // Callers must see new instances again.
        await().atMost(TIMEOUT).until(() -> fleet.known() == 2 * FLEET);
        assertThat(fleet.failed()).as("of %d calls", fleet.calls()).isZero();
        assertThat(fleet.fewestKnown()).isEqualTo(FLEET);
    }

    @Test
    @Tag("F08")
    @Tag("F12")
    void emptiedRegistryLosesNoInstance() {
        needsItsServer();
        DiscoveredService returning = connected().service("returning");
        List<TcpProxy> ways = new ArrayList<>();
        for (int i = 0; i < FLEET; i++) {
            TcpProxy way = network();
            ways.add(way);
            opened(to(through(way)).build())
                    .register(instance("returning", 8080 + i).toBuilder()
                            .id("returning-" + i)
                            .build());
        }
        returning.awaitInstances(FLEET, TIMEOUT);
        List<Integer> known = new CopyOnWriteArrayList<>();
        returning.onChange(change -> known.add(change.after().instances().size()));

        ways.forEach(TcpProxy::refuse);
        server().kill();
        server().restartEmpty();
        awaitListed(returning, 0);
        for (int i = 0; i < FLEET; i++) {
            ways.get(i).heal();
            awaitListed(returning, i + 1);
        }

        assertThat(known).allMatch(size -> size == FLEET);
    }

    @Test
    @Tag("F12")
    @Tag("F14")
    void twoEndpointsShareOneHistory() {
        needsItsServer();
        Rollcall provider = opened(to(server().uri()).drainDelay(Duration.ZERO).build());
        List<Registration> running = new ArrayList<>();
        TwoEndpoints endpoints = opened(new TwoEndpoints(server().uri(), port -> {
            Registration next = provider.register(ServiceInstance.named(TwoEndpoints.SERVICE)
                    .host("127.0.0.1")
                    .port(port)
                    .build());
            next.awaitUp(TIMEOUT);
            running.forEach(Registration::close);
            running.add(next);
        }));

        endpoints.verifyContract(() -> {
            running.forEach(Registration::close);
            server().kill();
            server().restartEmpty();
        });
    }

    /** Waits until the registry lists this many instances, ignoring instances that callers only retain. */
    private static void awaitListed(DiscoveredService service, int count) {
        await().atMost(TIMEOUT)
                .until(() -> service.instances().size() - service.retained().size() == count);
    }

    @Test
    @Tag("F15")
    @Tag("F18")
    void silentInstanceIsGone() {
        needsItsServer();
        TcpProxy network = network();
        DiscoveredService silent = connected().service("silent");
        Rollcall ahead = opened(to(through(network)).build());
        long future = System.currentTimeMillis() + Duration.ofHours(1).toMillis();
        ahead.register(instance("silent", 8080).toBuilder().generation(future).build());
        silent.awaitInstances(1, TIMEOUT);

        network.stall();
        awaitNone(silent);
        Registration successor = connected().register(instance("silent", 8081));

        successor.awaitUp(TIMEOUT);
        await().atMost(TIMEOUT).until(() -> ports(silent).equals(List.of(8081)));
        network.refuse(); // It stays dead.
    }

    @Test
    @Tag("F03")
    @Tag("F16")
    @Tag("F17")
    @Tag("F36")
    void keepsCallingInstancesCutOffFromRegistry() {
        needsItsServer();
        TcpProxy network = network();
        Fleet fleet = opened(new Fleet("still", FLEET, () -> to(through(network)), () -> to(server().uri())));
        fleet.register();
        fleet.keepCalling();

        network.stall();
        await().atMost(TIMEOUT).until(() -> !fleet.isRegistered());
        fleet.awaitCalls(100);
        network.heal();

        await().atMost(TIMEOUT).until(fleet::isRegistered);
        connected().service(fleet.service()).awaitInstances(FLEET, TIMEOUT);
        assertThat(fleet.failed()).as("of %d calls", fleet.calls()).isZero();
    }

    @Test
    @Tag("F80")
    void replacesWatchWithHalfOpenConnection() {
        TcpProxy network = network();
        DiscoveredService followed = opened(to(through(network)).build()).service("stranded");
        Rollcall provider = connected();
        provider.register(instance("stranded", 8080));
        followed.awaitInstances(1, TIMEOUT);

        network.stallOpenConnections();
        provider.register(
                instance("stranded", 8081).toBuilder().id("stranded-2").build());

        followed.awaitInstances(2, SILENCE);
    }

    @Test
    void requestThatIsNeverAnsweredEndsInTime() {
        needsItsServer();
        TcpProxy network = network();
        Rollcall caller = opened(
                to(through(network)).registryTimeout(Duration.ofSeconds(1)).build());
        caller.services();

        network.stall();

        assertThat(CompletableFuture.supplyAsync(caller::services))
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableThat()
                .as("a request without an answer, with a BackendContext.requestTimeout() of 1 s")
                .withCauseInstanceOf(RegistryException.class);
    }

    @Test
    @Tag("F37")
    void skipsOnlyInvalidEntry() {
        Rollcall caller = connected();
        caller.service("other").ready();
        server().addIllegalEntry("mixed");
        Rollcall provider = connected();

        provider.register(instance("mixed", 8080));
        provider.register(instance("other", 8081));

        caller.service("mixed").awaitInstances(1, TIMEOUT);
        caller.service("other").awaitInstances(1, TIMEOUT);
        assertThat(only(caller.service("mixed")).port()).isEqualTo(8080);
        await().atMost(TIMEOUT).until(() -> caller.services().containsAll(List.of("mixed", "other")));
    }
}
