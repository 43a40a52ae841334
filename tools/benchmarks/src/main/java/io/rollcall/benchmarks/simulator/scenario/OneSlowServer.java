package io.rollcall.benchmarks.simulator.scenario;

import static io.rollcall.benchmarks.simulator.scenario.Fleets.CLIENTS;
import static io.rollcall.benchmarks.simulator.scenario.Fleets.SERVERS;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import java.time.Duration;
import java.util.List;

/**
 * Scenario O3, in which one of 50 servers is 10 times slower than the rest, at 60% load. A strategy that ignores
 * latency sends 2% of the calls to that server.
 */
final class OneSlowServer {
    private static final double LOAD = 0.6;
    private static final double SLOWER = 10;
    private static final Duration LENGTH = Duration.ofSeconds(20);
    private static final Gate TAIL = Gate.atMost(110);

    private OneSlowServer() {}

    static Report play(String strategy, long seed) {
        Cluster cluster = new Cluster(seed);
        Fleets.add(cluster, 1, SLOWER);
        Fleets.add(cluster, SERVERS - 1, 1);
        cluster.clients(CLIENTS, strategy);
        double capacity = Fleets.capacity(SERVERS - 1 + 1 / SLOWER);
        Recording seen = cluster.traffic(LOAD * capacity, LENGTH).run();
        List<Figure> figures = Fleets.latencies(seen);
        return Report.of(strategy.equals("peak-ewma") ? Fleets.gated(figures, "p99.9 ms", TAIL) : figures);
    }
}
