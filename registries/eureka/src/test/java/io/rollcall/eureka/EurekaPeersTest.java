package io.rollcall.eureka;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.Fleet;
import io.rollcall.testing.process.EurekaProcess;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests two servers that replicate to each other, as in a typical Eureka deployment. */
@Tag("slow")
class EurekaPeersTest {
    private static final int SIZE = 3;

    private final List<EurekaProcess> peers = EurekaProcess.startPeers();

    @AfterEach
    void stop() {
        peers.forEach(EurekaProcess::close);
    }

    private static void awaitAllAt(EurekaProcess peer) {
        try (Rollcall caller = Rollcall.connect(peer.uri())) {
            caller.service("orders").awaitInstances(SIZE, AWAIT_TIMEOUT);
        }
    }

    private static void awaitAt(EurekaProcess peer, String... expected) {
        BackendContext context = BackendContext.of(TimeSource.system(), AWAIT_TIMEOUT);
        try (RegistryBackend backend = new EurekaRegistryProvider().create(peer.uri(), context)) {
            await().during(Duration.ofSeconds(3))
                    .untilAsserted(() -> assertThat(
                                    backend.fetch("stock", null).orElseThrow().instances())
                            .map(instance -> instance.status() + "/" + instance.weight())
                            .containsExactly(expected));
        }
    }

    private void awaitAtBoth(String... expected) {
        peers.forEach(peer -> awaitAt(peer, expected));
    }

    private static String urlOf(TcpProxy network) {
        return "eureka://127.0.0.1:" + network.address().getPort() + "?ttl=90s";
    }

    private static void failOver(TcpProxy from, TcpProxy to) {
        long initialRequests = to.requests();
        from.refuse();
        to.heal();
        await().until(() -> to.requests() > initialRequests);
    }

    @Test
    void rewriteAtAnotherPeerKeepsUpdatesOverridesAndNewerGenerations() {
        ServiceInstance stock = ServiceInstance.named("stock")
                .id("s-1")
                .host("127.0.0.1")
                .port(80)
                .build();
        try (TcpProxy first = TcpProxy.to(peers.get(0).uri());
                TcpProxy second = TcpProxy.to(peers.get(1).uri());
                Rollcall successor = Rollcall.connect(peers.get(0).uri("ttl=90s"));
                Rollcall provider = Rollcall.builder()
                        .registry(urlOf(first), urlOf(second))
                        .heartbeatInterval(Duration.ofSeconds(1))
                        .build()) {
            second.refuse();
            Registration registration = provider.register(stock);
            awaitAtBoth("UP/100");
            failOver(first, second);
            registration.update(instance -> instance.weight(5));
            failOver(second, first);
            awaitAtBoth("UP/5");

            peers.get(0).setWeight("stock", "s-1", 0);
            awaitAtBoth("UP/0");
            failOver(first, second);
            awaitAtBoth("UP/0");
            failOver(second, first);
            awaitAtBoth("UP/0");

            peers.get(0).takeOutOfService("stock", "s-1");
            failOver(first, second);
            awaitAtBoth("DRAINING/0");
            failOver(second, first);
            awaitAtBoth("DRAINING/0");

            first.refuse();
            successor.register(stock);
            awaitAtBoth("DRAINING/100");
            second.heal();
            await().until(() -> registration.state() == Registration.State.SUPERSEDED);
            awaitAtBoth("DRAINING/100");
        }
    }

    /**
     * The caller returns to each peer with a copy and a last delta that the changes at the other peer have outdated.
     */
    @Test
    void callerSeesEachChangeAcrossFailovers() {
        try (TcpProxy first = TcpProxy.to(peers.get(0).uri());
                TcpProxy second = TcpProxy.to(peers.get(1).uri());
                Rollcall caller = Rollcall.builder()
                        .registry(urlOf(first) + "&poll=1s", urlOf(second) + "&poll=1s")
                        .build()) {
            second.refuse();
            peers.get(0).registerForeign("stock", "s-1", "127.0.0.1");
            DiscoveredService stock = caller.service("stock");
            stock.awaitInstances(1, AWAIT_TIMEOUT);
            int expectedWeight = 100;
            for (int round = 0; round < 2; round++) {
                failOver(first, second);
                awaitWeight(stock, expectedWeight);
                peers.get(0).setWeight("stock", "s-1", ++expectedWeight);
                awaitWeight(stock, expectedWeight);

                failOver(second, first);
                awaitWeight(stock, expectedWeight);
                peers.get(0).setWeight("stock", "s-1", ++expectedWeight);
                awaitWeight(stock, expectedWeight);
            }
        }
    }

    /** Waits until the weight has lasted for several polls. */
    private static void awaitWeight(DiscoveredService service, int weight) {
        await().during(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(service.instances())
                        .map(ServiceInstance::weight)
                        .containsExactly(weight));
    }

    @Test
    void eitherServerIsEnough() throws Exception {
        String[] urls = peers.stream().map(peer -> peer.uri().toString()).toArray(String[]::new);
        try (Fleet fleet =
                new Fleet(SIZE, () -> Rollcall.builder().registry(urls).drainDelay(Duration.ofMillis(200)))) {
            fleet.register();
            fleet.startCalls();

            for (EurekaProcess killedPeer : peers) {
                peers.forEach(EurekaPeersTest::awaitAllAt);
                killedPeer.kill();
                fleet.awaitCalls(200);
                await().until(fleet::isRegistered);
                killedPeer.restart();
            }

            assertThat(fleet.failedCalls()).as("of %d calls", fleet.calls()).isZero();
            assertThat(fleet.minKnownInstances()).isEqualTo(SIZE);
        }
    }
}
