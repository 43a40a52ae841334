package io.rollcall.zookeeper;

import static io.rollcall.testing.process.RealTime.sleep;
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
    private final Fleet fleet = new Fleet(INSTANCES, this::clientBuilder);

    @AfterEach
    void close() throws Exception {
        fleet.close();
        servers.forEach(ZookeeperServer::close);
    }

    private RollcallBuilder clientBuilder() {
        String addresses = servers.stream().map(ZookeeperServer::address).collect(Collectors.joining(","));
        return Rollcall.builder()
                .registry("zookeeper://" + addresses + "?ttl=10s")
                .drainDelay(Duration.ZERO);
    }

    private static long measureMillis(Runnable step) {
        TimeSource time = TimeSource.system();
        long startNanos = time.nanoTime();
        step.run();
        return Duration.ofNanos(time.nanoTime() - startNanos).toMillis();
    }

    private void registerAgain() {
        fleet.register();
        await().atMost(AWAIT_TIMEOUT).until(() -> fleet.knownInstances() == 2 * INSTANCES);
    }

    private void awaitAllAt(ZookeeperServer server) {
        await().atMost(AWAIT_TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions()
                .until(() -> server.list("/services/orders").size() == 2 * INSTANCES && fleet.isRegistered());
    }

    @Test
    void noCallFailsIfLeaderAndMajorityAreLost() {
        fleet.register();
        fleet.startCalls();
        ZookeeperServer leader =
                servers.stream().filter(ZookeeperServer::isLeader).findFirst().orElseThrow();
        List<ZookeeperServer> followers =
                servers.stream().filter(server -> server != leader).toList();

        leader.kill();
        long propagationMillis = measureMillis(this::registerAgain);

        followers.get(1).kill();
        sleep(Duration.ofSeconds(15));
        leader.restart();
        followers.get(1).restart();
        long recoveryMillis = measureMillis(() -> awaitAllAt(followers.get(0)));

        System.out.printf(
                "three servers: leader killed, %d instances registered then were known to callers after %d ms;"
                        + " majority gone for 15 s, all registered again %d ms after its return;"
                        + " %d calls, %d failed, fewest known %d%n",
                INSTANCES,
                propagationMillis,
                recoveryMillis,
                fleet.calls(),
                fleet.failedCalls(),
                fleet.minKnownInstances());
        assertThat(fleet.failedCalls()).isZero();
        assertThat(fleet.minKnownInstances()).isEqualTo(INSTANCES);
    }
}
