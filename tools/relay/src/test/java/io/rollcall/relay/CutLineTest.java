package io.rollcall.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.registration.Registration;
import io.rollcall.testing.HttpInstance;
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
    private static final Duration HEARTBEAT = Duration.ofMillis(400);
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final MockRegistry upstream = opened(MockRegistry.builder()
            .ttl(LEASE)
            .heartbeat(HEARTBEAT)
            .selfPreservation(Duration.ZERO)
            .start());
    private final TcpProxy line = opened(TcpProxy.to(upstream.uri()));
    private final int[] ports = {ServerProcess.freePort(), ServerProcess.freePort()};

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

    private Relay relay(int number) {
        RollcallBuilder other = Rollcall.builder().registry("http://127.0.0.1:" + ports[1 - number] + "/relayed");
        return opened(Relay.to(Rollcall.builder()
                        .registry(line.uri().toString())
                        .heartbeatInterval(HEARTBEAT)
                        .registryTimeout(Duration.ofMillis(500)))
                .server(options -> options.port(ports[number]).registry.selfPreservation(Duration.ZERO))
                .lease(LEASE, HEARTBEAT)
                .register("till")
                .otherRelay(other)
                .start());
    }

    /** Returns a builder for a process in the site, configured with both relays. */
    private RollcallBuilder process() {
        return Rollcall.builder()
                .registry("http://127.0.0.1:" + ports[0], "http://127.0.0.1:" + ports[1])
                .drainDelay(Duration.ofMillis(200));
    }

    /** Registers with the first relay while that relay is alive. The fixed randomness keeps the endpoints in order. */
    private Rollcall provider() {
        return opened(process().randomness(() -> -1).build());
    }

    private Registration till(Rollcall process, String id) {
        return process.register(
                opened(HttpInstance.start("till", id)).instance().build());
    }

    private List<String> upstreamIds() {
        return upstream.instances("till").stream().map(RegisteredInstance::id).toList();
    }

    private static void awaitServed(SteadyCaller calls, String id) {
        Set<String> served = calls.servedFromNow();
        await().atMost(LIMIT).until(() -> served.contains(id));
    }

    private static void pass(Duration time) {
        await().pollDelay(time).atMost(time.plus(LIMIT)).until(() -> true);
    }

    @Test
    void noCallFailsWhileSiteIsOffline() {
        Relay first = relay(0);
        relay(1);
        till(provider(), "old");
        Registration ending = till(provider(), "ending");
        Rollcall caller = opened(process().build());
        caller.service("till").awaitInstances(2, LIMIT);
        await().atMost(LIMIT).until(() -> upstreamIds().equals(List.of("ending", "old")));
        SteadyCaller calls = opened(new SteadyCaller(caller, "till"));

        line.stall();
        till(provider(), "new");
        awaitServed(calls, "new");
        ending.close();
        first.close();
        till(provider(), "newest");
        awaitServed(calls, "newest");
        pass(LEASE.multipliedBy(3));
        assertThat(upstreamIds()).isEmpty();
        awaitServed(calls, "old");
        line.stallResponses();
        pass(LEASE.multipliedBy(2));
        line.stallRequests();
        pass(LEASE.multipliedBy(2));
        awaitServed(calls, "new");
        line.heal();

        await().atMost(LIMIT).until(() -> upstreamIds().equals(List.of("new", "newest", "old")));
        pass(LEASE);
        assertThat(upstreamIds()).containsExactly("new", "newest", "old");
        Set<String> served = calls.servedFromNow();
        await().atMost(LIMIT).until(() -> served.size() >= 3); // A new instance gets few calls at first.
        assertThat(served).containsExactlyInAnyOrder("new", "newest", "old");
        assertThat(calls.failures()).isEmpty();
    }
}
