package io.rollcall.consul;

import static io.rollcall.consul.TestClients.AWAIT_TIMEOUT;
import static io.rollcall.testing.process.RealTime.sleep;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.testing.Fleet;
import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills some of three real servers while six instances are registered and a client is calling them. */
@Tag("slow")
class ConsulClusterTest {
    private static final int INSTANCES = 6;

    private final List<ConsulAgent> servers = ConsulAgent.cluster();
    private final Fleet fleet = new Fleet(INSTANCES, this::clientBuilder);

    @AfterEach
    void close() throws Exception {
        fleet.close();
        ConsulAgent.closeAll(servers.toArray(new AutoCloseable[0]));
    }

    private RollcallBuilder clientBuilder() {
        return Rollcall.builder()
                .registry(servers.stream()
                        .map(server -> server.uri("ttl=10s").toString())
                        .toArray(String[]::new))
                .drainDelay(Duration.ZERO);
    }

    private static Set<String> passingIds(ConsulAgent server) {
        return StreamSupport.stream(
                        server.get("/v1/health/service/orders?passing").spliterator(), false)
                .map(entry -> entry.path("Service").path("ID").stringValue(""))
                .collect(Collectors.toSet());
    }

    private Duration awaitAllPassing(ConsulAgent server) {
        TimeSource time = TimeSource.system();
        long startNanos = time.nanoTime();
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(() -> passingIds(server).size() == INSTANCES && fleet.isRegistered());
        return Duration.ofNanos(time.nanoTime() - startNanos);
    }

    @Test
    void noCallFailsIfLeaderAndMajorityAreLost() {
        fleet.register();
        fleet.startCalls();
        ConsulAgent leader = servers.stream()
                .filter(server -> server.isLeader(servers.get(0)))
                .findFirst()
                .orElseThrow();
        List<ConsulAgent> followers =
                servers.stream().filter(server -> server != leader).toList();
        ConsulAgent survivor = followers.get(0);
        int instancesAtLeader = leader.get("/v1/agent/services").size();

        leader.kill();
        await().atMost(AWAIT_TIMEOUT)
                .ignoreExceptions()
                .until(() -> followers.get(1).isLeader(survivor) || survivor.isLeader(survivor));
        sleep(Duration.ofSeconds(11));
        Duration firstRecoveryTime = awaitAllPassing(survivor);

        followers.get(1).kill();
        sleep(Duration.ofSeconds(15));
        leader.launch();
        followers.get(1).launch();
        Duration secondRecoveryTime = awaitAllPassing(survivor);

        System.out.printf(
                "three servers, leader killed (%d of %d instances there), majority gone for 15 s: %d calls, %d failed,"
                        + " fewest known %d; all registered %d ms and %d ms later%n",
                instancesAtLeader,
                INSTANCES,
                fleet.calls(),
                fleet.failedCalls(),
                fleet.minKnownInstances(),
                firstRecoveryTime.toMillis(),
                secondRecoveryTime.toMillis());
        assertThat(fleet.failedCalls()).isZero();
        assertThat(fleet.minKnownInstances()).isEqualTo(INSTANCES);
    }
}
