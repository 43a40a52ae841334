package io.rollcall.benchmarks.simulator.scenario;

import static io.rollcall.benchmarks.simulator.scenario.Fleets.CLIENTS;
import static io.rollcall.benchmarks.simulator.scenario.Fleets.SERVERS;

import io.rollcall.benchmarks.experiment.Gate;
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
    private static final double SLOWDOWN = 10;
    private static final Duration DURATION = Duration.ofSeconds(20);
    private static final Gate TAIL_LATENCY_GATE = Gate.atMost(110);

    private OneSlowServer() {}

    static Report simulate(String strategy, long seed) {
        Cluster cluster = new Cluster(seed);
        Fleets.addServers(cluster, 1, SLOWDOWN);
        Fleets.addServers(cluster, SERVERS - 1, 1);
        cluster.addClients(CLIENTS, strategy);
        double capacity = Fleets.capacity(SERVERS - 1 + 1 / SLOWDOWN);
        Recording recording = cluster.traffic(LOAD * capacity, DURATION).run();
        List<Figure> figures = Fleets.latencies(recording);
        return Report.of(
                strategy.equals("peak-ewma") ? Fleets.withGate(figures, "p99.9 ms", TAIL_LATENCY_GATE) : figures);
    }
}
