package io.rollcall.relay;

import static io.rollcall.testing.process.RealTime.sleep;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.registration.Registration;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.SteadyCaller;
import io.rollcall.testing.process.ServerProcess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a site with two relays whose uplink keeps connections open but drops all traffic. Later, the uplink works in
 * one direction only. Meanwhile, instances come and go, and one relay dies.
 */
@Tag("process") // The short leases would expire on a busy machine.
class CutLineTest {
    private static final Duration LEASE = Duration.ofMillis(1_500);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(400);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final MockRegistry upstream = closeLater(MockRegistry.builder()
            .ttl(LEASE)
            .heartbeat(HEARTBEAT_INTERVAL)
            .selfPreservation(Duration.ZERO)
            .start());
    private final TcpProxy uplink = closeLater(TcpProxy.to(upstream.uri()));
    private final int[] ports = {ServerProcess.freePort(), ServerProcess.freePort()};

    private <T extends AutoCloseable> T closeLater(T closeable) {
        resources.push(closeable);
        return closeable;
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    private Relay relay(int number) {
        RollcallBuilder other = LongTimeouts.builder().registry("http://127.0.0.1:" + ports[1 - number] + "/relayed");
        return closeLater(Relay.to(Rollcall.builder()
                        .registry(uplink.uri().toString())
                        .heartbeatInterval(HEARTBEAT_INTERVAL)
                        .registryTimeout(Duration.ofMillis(500)))
                .server(options -> options.port(ports[number]).registry.selfPreservation(Duration.ZERO))
                .lease(LEASE, HEARTBEAT_INTERVAL)
                .register("till")
                .otherRelay(other)
                .start());
    }

    /** Returns a builder for a process in the site, configured with both relays. */
    private RollcallBuilder process() {
        return LongTimeouts.builder()
                .registry("http://127.0.0.1:" + ports[0], "http://127.0.0.1:" + ports[1])
                .drainDelay(Duration.ofMillis(200));
    }

    /** Registers with the first relay while that relay is alive. The fixed randomness keeps the endpoints in order. */
    private Rollcall provider() {
        return closeLater(process().randomness(() -> -1).build());
    }

    private Registration registerTill(Rollcall process, String id) {
        Registration registration = process.register(
                closeLater(HttpInstance.start("till", id)).instance().build());
        registration.awaitUp(AWAIT_TIMEOUT);
        return registration;
    }

    private List<String> upstreamIds() {
        return upstream.instances("till").stream().map(RegisteredInstance::id).toList();
    }

    private static void awaitServed(SteadyCaller calls, String id) {
        Set<String> servedIds = calls.servedFromNow();
        await().until(() -> servedIds.contains(id));
    }

    @Test
    void noCallFailsWhileSiteIsOffline() {
        Relay first = relay(0);
        relay(1);
        registerTill(provider(), "old");
        Registration leavingRegistration = registerTill(provider(), "ending");
        Rollcall caller = closeLater(process().build());
        caller.service("till").awaitInstances(2, AWAIT_TIMEOUT);
        await().until(() -> upstreamIds().equals(List.of("ending", "old")));
        SteadyCaller calls = closeLater(new SteadyCaller(caller, "till"));

        uplink.stall();
        registerTill(provider(), "new");
        awaitServed(calls, "new");
        leavingRegistration.close();
        first.close();
        registerTill(provider(), "newest");
        awaitServed(calls, "newest");
        sleep(LEASE.multipliedBy(3));
        assertThat(upstreamIds()).isEmpty();
        awaitServed(calls, "old");
        uplink.stallResponses();
        sleep(LEASE.multipliedBy(2));
        uplink.stallRequests();
        sleep(LEASE.multipliedBy(2));
        awaitServed(calls, "new");
        uplink.heal();

        await().until(() -> upstreamIds().equals(List.of("new", "newest", "old")));
        sleep(LEASE);
        assertThat(upstreamIds()).containsExactly("new", "newest", "old");
        Set<String> servedIds = calls.servedFromNow();
        await().until(() -> servedIds.size() >= 3); // A new instance gets few calls at first.
        assertThat(servedIds).containsExactlyInAnyOrder("new", "newest", "old");
        assertThat(calls.failures()).isEmpty();
    }
}
