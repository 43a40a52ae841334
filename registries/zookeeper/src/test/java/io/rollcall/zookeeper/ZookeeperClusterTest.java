package io.rollcall.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.testing.Fleet;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills some of three real servers while six instances are registered and a client is calling them. */
@Tag("slow")
class ZookeeperClusterTest {
    private static final int INSTANCES = 6;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);

    private final List<ZookeeperServer> servers = ZookeeperServer.cluster();
    private final Fleet fleet = new Fleet(INSTANCES, this::connected);

    @AfterEach
    void close() throws Exception {
        fleet.close();
        servers.forEach(ZookeeperServer::close);
    }

    private RollcallBuilder connected() {
        String all = servers.stream().map(ZookeeperServer::address).collect(Collectors.joining(","));
        return Rollcall.builder().registry("zookeeper://" + all + "?ttl=10s").drainDelay(Duration.ZERO);
    }

    private static void pass(Duration time) {
        await().pollDelay(time).atMost(time.plusSeconds(5)).until(() -> true);
    }

    private static long millis(Runnable step) {
        TimeSource time = TimeSource.system();
        long begin = time.nanoTime();
        step.run();
        return Duration.ofNanos(time.nanoTime() - begin).toMillis();
    }

    private void registerAgain() {
        fleet.register();
        await().atMost(AWAIT_TIMEOUT).until(() -> fleet.known() == 2 * INSTANCES);
    }

    private void awaitAllAt(ZookeeperServer server) {
        await().atMost(AWAIT_TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions()
                .until(() -> server.list("/services/orders").size() == 2 * INSTANCES && fleet.isRegistered());
    }

    @Test
    @Tag("F26")
    void leaderAndMajorityAreLost() {
        fleet.register();
        fleet.keepCalling();
        ZookeeperServer leader =
                servers.stream().filter(ZookeeperServer::isLeader).findFirst().orElseThrow();
        List<ZookeeperServer> others =
                servers.stream().filter(server -> server != leader).toList();

        leader.kill();
        long changed = millis(this::registerAgain);

        others.get(1).kill();
        pass(Duration.ofSeconds(15));
        leader.restart();
        others.get(1).restart();
        long healed = millis(() -> awaitAllAt(others.get(0)));

        System.out.printf(
                "three servers: leader killed, %d instances registered then were known to callers after %d ms;"
                        + " majority gone for 15 s, all registered again %d ms after its return;"
                        + " %d calls, %d failed, fewest known %d%n",
                INSTANCES, changed, healed, fleet.calls(), fleet.failed(), fleet.fewestKnown());
        assertThat(fleet.failed()).isZero();
        assertThat(fleet.fewestKnown()).isEqualTo(INSTANCES);
    }
}
