package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.net.TcpProxy;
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

/** Tests the gossip fallback of an offline site, whose registry connections stay open but carry no data. */
@Tag("process") // The short leases would expire on a busy machine.
class CutLineTest {
    private static final Duration LEASE = Duration.ofMillis(1_500);
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final MockRegistry registry = closeAfterTest(MockRegistry.builder()
            .ttl(LEASE)
            .heartbeat(LEASE.dividedBy(3))
            .selfPreservation(Duration.ZERO)
            .start());
    private final TcpProxy proxy = closeAfterTest(TcpProxy.to(registry.uri()));
    private final int port = ServerProcess.freePort();

    private <T extends AutoCloseable> T closeAfterTest(T closeable) {
        resources.push(closeable);
        return closeable;
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    private Rollcall startClient(String options) {
        return closeAfterTest(Rollcall.builder()
                .registry(proxy.uri().toString())
                .fallbackRegistry("gossip://127.0.0.1:" + port + options)
                .registryTimeout(Duration.ofMillis(500))
                .drainDelay(Duration.ofMillis(100))
                .build());
    }

    private void startTill(String id) {
        startClient("")
                .register(closeAfterTest(HttpInstance.start("till", id))
                        .instance()
                        .build())
                .awaitUp(AWAIT_TIMEOUT);
    }

    private static void awaitServed(SteadyCaller calls, String... ids) {
        Set<String> servingIds = calls.servedFromNow();
        await().atMost(AWAIT_TIMEOUT).until(() -> servingIds.containsAll(List.of(ids)));
    }

    @Test
    void newInstanceIsFoundWhileTheRegistryIsOutOfReach() {
        Rollcall caller = startClient("?port=" + port);
        startTill("old");
        caller.service("till").awaitInstances(1, AWAIT_TIMEOUT);
        SteadyCaller calls = closeAfterTest(new SteadyCaller(caller, "till"));

        proxy.stall();
        startTill("new");
        awaitServed(calls, "old", "new");
        await().atMost(AWAIT_TIMEOUT).until(() -> registry.instances("till").isEmpty());
        proxy.heal();
        await().atMost(AWAIT_TIMEOUT).until(() -> registry.instances("till").size() == 2);
        awaitServed(calls, "old", "new");

        assertThat(caller.service("till").instances()).hasSize(2);
        assertThat(calls.failures()).isEmpty();
    }
}
