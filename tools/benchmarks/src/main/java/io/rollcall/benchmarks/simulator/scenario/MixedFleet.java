package io.rollcall.benchmarks.simulator.scenario;

import static io.rollcall.benchmarks.simulator.scenario.Fleets.CLIENTS;
import static io.rollcall.benchmarks.simulator.scenario.Fleets.SERVERS;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import java.time.Duration;
import java.util.List;

/**
 * Scenario H2, in which half of the servers run at half speed, and the clients do not know which servers are slow. The
 * load is 90%. If all servers get equal traffic, the slow servers are overloaded and their queues grow without limit.
 */
final class MixedFleet {
    private static final double LOAD = 0.9;
    private static final double SLOWDOWN = 2;
    private static final Duration DURATION = Duration.ofSeconds(70);
    private static final double MAX_RATIO_TO_ORACLE = 1.6;
    private static final double P99 = 0.99;

    private MixedFleet() {}

    static Report simulate(String strategy, long seed) {
        Cluster cluster = createCluster(strategy, seed);
        List<Figure> figures = Fleets.latencies(run(cluster));
        if (strategy.equals("peak-ewma")) {
            double oracleP99 = run(createCluster(Cluster.ORACLE, seed)).percentileMillis(P99);
            figures = Fleets.withGate(figures, "p99 ms", Gate.atMost(MAX_RATIO_TO_ORACLE * oracleP99));
        }
        return new Report(
                figures,
                List.of(new Report.Curve("share of each instance, fast half first", "instance", shares(cluster))));
    }

    private static Cluster createCluster(String strategy, long seed) {
        Cluster cluster = new Cluster(seed);
        Fleets.addServers(cluster, SERVERS / 2, 1);
        Fleets.addServers(cluster, SERVERS / 2, SLOWDOWN);
        return cluster.addClients(CLIENTS, strategy);
    }

    private static Recording run(Cluster cluster) {
        double capacity = Fleets.capacity(SERVERS / 2.0 * (1 + 1 / SLOWDOWN));
        return cluster.traffic(LOAD * capacity, DURATION).run();
    }

    /** Returns each server's share of calls, where 1 is an equal share. */
    private static List<Double> shares(Cluster cluster) {
        double totalCalls =
                cluster.servers().stream().mapToLong(s -> s.arrivals().total()).sum();
        return cluster.servers().stream()
                .map(s -> s.arrivals().total() / totalCalls * SERVERS)
                .toList();
    }
}
