package io.rollcall.consul;

import static io.rollcall.consul.Connected.AWAIT_TIMEOUT;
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
    private final Fleet fleet = new Fleet(INSTANCES, this::connected);

    @AfterEach
    void close() throws Exception {
        fleet.close();
        ConsulAgent.closeAll(servers.toArray(new AutoCloseable[0]));
    }

    private RollcallBuilder connected() {
        return Rollcall.builder()
                .registry(servers.stream()
                        .map(server -> server.uri("ttl=10s").toString())
                        .toArray(String[]::new))
                .drainDelay(Duration.ZERO);
    }

    private static Set<String> passing(ConsulAgent server) {
        return StreamSupport.stream(
                        server.get("/v1/health/service/orders?passing").spliterator(), false)
                .map(entry -> entry.path("Service").path("ID").stringValue(""))
                .collect(Collectors.toSet());
    }

    private Duration untilAllPassAt(ConsulAgent server) {
        TimeSource time = TimeSource.system();
        long begin = time.nanoTime();
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(() -> passing(server).size() == INSTANCES && fleet.isRegistered());
        return Duration.ofNanos(time.nanoTime() - begin);
    }

    private static void pass(Duration time) {
        await().pollDelay(time).atMost(time.plusSeconds(5)).until(() -> true);
    }

    @Test
    @Tag("F26")
    void leaderAndMajorityAreLost() {
        fleet.register();
        fleet.keepCalling();
        ConsulAgent leader = servers.stream()
                .filter(server -> server.isLeader(servers.get(0)))
                .findFirst()
                .orElseThrow();
        List<ConsulAgent> others =
                servers.stream().filter(server -> server != leader).toList();
        ConsulAgent survivor = others.get(0);
        int held = leader.get("/v1/agent/services").size();

        leader.kill();
        await().atMost(AWAIT_TIMEOUT)
                .ignoreExceptions()
                .until(() -> others.get(1).isLeader(survivor) || survivor.isLeader(survivor));
        pass(Duration.ofSeconds(11));
        Duration healed = untilAllPassAt(survivor);

        others.get(1).kill();
        pass(Duration.ofSeconds(15));
        leader.launch();
        others.get(1).launch();
        Duration healedAgain = untilAllPassAt(survivor);

        System.out.printf(
                "three servers, leader killed (%d of %d instances there), majority gone for 15 s: %d calls, %d failed,"
                        + " fewest known %d; all registered %d ms and %d ms later%n",
                held,
                INSTANCES,
                fleet.calls(),
                fleet.failed(),
                fleet.fewestKnown(),
                healed.toMillis(),
                healedAgain.toMillis());
        assertThat(fleet.failed()).isZero();
        assertThat(fleet.fewestKnown()).isEqualTo(INSTANCES);
    }
}
