package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.testing.Fleet;
import io.rollcall.testing.process.NacosCluster;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests callers and instances on a real cluster of three nodes, with default settings. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class NacosClusterTest {
    private static final int INSTANCES = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final NacosCluster CLUSTER = new NacosCluster();

    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void startCluster() {
        CLUSTER.start();
    }

    @AfterAll
    static void stopCluster() {
        CLUSTER.close();
    }

    /** Returns a builder that tries the nodes in the given order. */
    private static RollcallBuilder connect(int... nodes) {
        String[] urls = IntStream.of(nodes)
                .mapToObj(node -> CLUSTER.node(node).uri("push=true").toString())
                .toArray(String[]::new);
        return Rollcall.builder().registry(urls).randomness(() -> -1L).drainDelay(Duration.ZERO);
    }

    @Test
    void noCallFailsIfNodeIsKilled() throws Exception {
        try (Fleet fleet = new Fleet("killed", INSTANCES, () -> connect(0, 1, 2))) {
            fleet.register();
            fleet.startCalls();

            CLUSTER.node(0).kill();
            try {
                assertCallerFollowsChanges(fleet);
            } finally {
                CLUSTER.startNode(0);
            }
        }
    }

    @Test
    void noCallFailsIfNodeOfCallerIsCutOff() throws Exception {
        try (Fleet fleet = new Fleet("cut", INSTANCES, () -> connect(1, 2, 0), () -> connect(0, 1, 2))) {
            fleet.register();
            fleet.startCalls();

            CLUSTER.cutOffNode(0);
            try {
                await().atMost(TIMEOUT)
                        .until(() -> CLUSTER.node(0).list("serviceName=cut").contains("\"hosts\":[]"));
                assertCallerFollowsChanges(fleet);
            } finally {
                CLUSTER.reconnectNode(0);
            }
            await().atMost(TIMEOUT)
                    .until(() -> CLUSTER.node(0).list("serviceName=cut").contains("\"healthy\":true"));
        }
    }

    @Test
    void noCallFailsDuringRollingRestart() throws Exception {
        try (Fleet fleet = new Fleet("rolled", INSTANCES, () -> connect(0, 1, 2))) {
            fleet.register();
            fleet.startCalls();

            for (int node = 0; node < 3; node++) {
                CLUSTER.node(node).kill();
                CLUSTER.startNode(node);
                await().atMost(TIMEOUT).until(fleet::isRegistered);
            }

            assertCallerFollowsChanges(fleet);
        }
    }

    private static void assertCallerFollowsChanges(Fleet fleet) {
        fleet.register();
        await().atMost(TIMEOUT).until(() -> fleet.knownInstances() == 2 * INSTANCES);
        // Keep calling for longer than lost instances are retained.
        await().during(Duration.ofSeconds(35)).atMost(TIMEOUT).until(() -> fleet.knownInstances() > INSTANCES);
        assertThat(fleet.failedCalls()).as("of %d calls", fleet.calls()).isZero();
    }
}
