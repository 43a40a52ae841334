package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.testing.Fleet;
import io.rollcall.testing.process.NacosCluster;
import io.rollcall.testing.process.NacosProcess;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests callers and instances on a real cluster of three nodes, with default settings. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@ParameterizedClass
@EnumSource(NacosProcess.Version.class)
class NacosClusterTest {
    private static final int INSTANCES = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private static NacosCluster cluster;

    @Parameter
    NacosProcess.Version version;

    @BeforeParameterizedClassInvocation
    static void startCluster(NacosProcess.Version version) {
        cluster = new NacosCluster(version);
        cluster.start();
    }

    @AfterParameterizedClassInvocation
    static void stopCluster() {
        cluster.close();
    }

    /** Returns a builder that tries the nodes in the given order. */
    private static RollcallBuilder connect(int... nodes) {
        String[] urls = IntStream.of(nodes)
                .mapToObj(node -> cluster.node(node).uri("push=true").toString())
                .toArray(String[]::new);
        return Rollcall.builder().registry(urls).randomness(() -> -1L).drainDelay(Duration.ZERO);
    }

    @Test
    void noCallFailsIfNodeIsKilled() throws Exception {
        try (Fleet fleet = new Fleet("killed", INSTANCES, () -> connect(0, 1, 2))) {
            fleet.register();
            fleet.startCalls();

            cluster.node(0).kill();
            try {
                assertCallerFollowsChanges(fleet);
            } finally {
                cluster.startNode(0);
            }
        }
    }

    @Test
    void noCallFailsIfNodeOfCallerIsCutOff() throws Exception {
        try (Fleet fleet = new Fleet("cut", INSTANCES, () -> connect(1, 2, 0), () -> connect(0, 1, 2))) {
            fleet.register();
            fleet.startCalls();

            cluster.cutOffNode(0);
            try {
                await().atMost(TIMEOUT)
                        .until(() -> cluster.node(0).list("serviceName=cut").contains("\"hosts\":[]"));
                assertCallerFollowsChanges(fleet);
            } finally {
                cluster.reconnectNode(0);
            }
            await().atMost(TIMEOUT)
                    .until(() -> cluster.node(0).list("serviceName=cut").contains("\"healthy\":true"));
        }
    }

    @Test
    void noCallFailsDuringRollingRestart() throws Exception {
        try (Fleet fleet = new Fleet("rolled", INSTANCES, () -> connect(0, 1, 2))) {
            fleet.register();
            fleet.startCalls();

            for (int node = 0; node < 3; node++) {
                cluster.node(node).kill();
                cluster.startNode(node);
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
