package io.rollcall.etcd;

import static io.rollcall.testing.process.RealTime.sleep;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.testing.Fleet;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills some of three real members while six instances are registered and a client is calling them. */
@Tag("slow")
class EtcdClusterTest {
    private static final int INSTANCES = 6;

    private final List<EtcdServer> members = EtcdServer.cluster();
    private final Fleet fleet = new Fleet(INSTANCES, this::clientBuilder);

    @AfterEach
    void close() throws Exception {
        fleet.close();
        members.forEach(EtcdServer::close);
    }

    private RollcallBuilder clientBuilder() {
        return Rollcall.builder()
                .registry(members.stream()
                        .map(member -> member.uri("ttl=10s").toString())
                        .toArray(String[]::new))
                .drainDelay(Duration.ZERO);
    }

    private void awaitAllAt(EtcdServer member) {
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(() -> member.count("/rollcall/services/orders/") == INSTANCES && fleet.isRegistered());
    }

    @Test
    void noCallFailsIfLeaderAndMajorityAreLost() {
        fleet.register();
        fleet.startCalls();
        EtcdServer leader =
                members.stream().filter(EtcdServer::isLeader).findFirst().orElseThrow();
        List<EtcdServer> followers =
                members.stream().filter(member -> member != leader).toList();

        leader.kill();
        sleep(Duration.ofSeconds(11));
        awaitAllAt(followers.get(0));

        followers.get(1).kill();
        sleep(Duration.ofSeconds(15));
        leader.restart();
        followers.get(1).restart();
        awaitAllAt(followers.get(0));

        System.out.printf(
                "three members, leader killed, majority gone for 15 s: %d calls, %d failed, fewest known %d%n",
                fleet.calls(), fleet.failedCalls(), fleet.minKnownInstances());
        assertThat(fleet.failedCalls()).isZero();
        assertThat(fleet.minKnownInstances()).isEqualTo(INSTANCES);
    }
}
