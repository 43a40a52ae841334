package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.Server;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Scenario T12, which runs with two to five servers. One server fails 67% of its calls, but never five consecutive
 * calls. In the second part, all servers fail 67% of their calls, and no server may be ejected.
 */
final class SmallFleet {
    private static final int CALLS_PER_SECOND = 120;
    private static final int MAX_FAILED_CALLS = 550;
    private static final ServiceTime SERVICE_TIME = ServiceTime.logNormal(Duration.ofMillis(5), 0.4);
    private static final Duration DURATION = Duration.ofSeconds(60);

    private SmallFleet() {}

    static Report simulate(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        for (int servers = 2; servers <= 5; servers++) {
            Cluster singleFaultCluster = createCluster(strategy, seed, servers, 1);
            Recording recording =
                    singleFaultCluster.traffic(CALLS_PER_SECOND, DURATION).run();
            figures.add(Figure.of("failed calls, one of " + servers, recording.failureShare() * recording.calls())
                    .withGate(Gate.atMost(MAX_FAILED_CALLS)));
            Cluster sharedFaultCluster = createCluster(strategy, seed, servers, servers);
            sharedFaultCluster.traffic(CALLS_PER_SECOND, DURATION).run();
            long ejections = singleFaultCluster
                            .ejections()
                            .countExcluding(singleFaultCluster.servers().subList(0, 1))
                    + sharedFaultCluster.ejections().countExcluding(List.of());
            figures.add(Figure.of("unnecessary ejections, fleet of " + servers, ejections)
                    .withGate(Gate.atMost(0)));
        }
        return Report.of(figures);
    }

    private static Cluster createCluster(String strategy, long seed, int servers, int failingCount) {
        Cluster cluster = new Cluster(seed).addServers(servers, Server.UNLIMITED, SERVICE_TIME);
        cluster.servers().subList(0, failingCount).forEach(server -> server.fail(twoOfThree(), SERVICE_TIME));
        return cluster.addClients(1, strategy);
    }

    private static BooleanSupplier twoOfThree() {
        int[] calls = {0};
        return () -> calls[0]++ % 3 != 0;
    }
}
