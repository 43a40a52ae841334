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
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final MockRegistry registry = opened(MockRegistry.builder()
            .ttl(LEASE)
            .heartbeat(LEASE.dividedBy(3))
            .selfPreservation(Duration.ZERO)
            .start());
    private final TcpProxy line = opened(TcpProxy.to(registry.uri()));
    private final int port = ServerProcess.freePort();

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

    private Rollcall process(String options) {
        return opened(Rollcall.builder()
                .registry(line.uri().toString())
                .fallbackRegistry("gossip://127.0.0.1:" + port + options)
                .registryTimeout(Duration.ofMillis(500))
                .drainDelay(Duration.ofMillis(100))
                .build());
    }

    private void till(String id) {
        process("")
                .register(opened(HttpInstance.start("till", id)).instance().build())
                .awaitUp(LIMIT);
    }

    private static void awaitServed(SteadyCaller calls, String... ids) {
        Set<String> served = calls.servedFromNow();
        await().atMost(LIMIT).until(() -> served.containsAll(List.of(ids)));
    }

    @Test
    void newInstanceIsFoundWhileTheRegistryIsOutOfReach() {
        Rollcall caller = process("?port=" + port);
        till("old");
        caller.service("till").awaitInstances(1, LIMIT);
        SteadyCaller calls = opened(new SteadyCaller(caller, "till"));

        line.stall();
        till("new");
        awaitServed(calls, "old", "new");
        await().atMost(LIMIT).until(() -> registry.instances("till").isEmpty());
        line.heal();
        await().atMost(LIMIT).until(() -> registry.instances("till").size() == 2);
        awaitServed(calls, "old", "new");

        assertThat(caller.service("till").instances()).hasSize(2);
        assertThat(calls.failures()).isEmpty();
    }
}
