package io.rollcall.benchmarks.simulator.scenario;

import static io.rollcall.benchmarks.simulator.scenario.Fleets.CLIENTS;
import static io.rollcall.benchmarks.simulator.scenario.Fleets.SERVERS;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Scenario F5, in which one of 50 servers fails every call within 1 ms. That server appears idle and fast, so a load
 * balancer that ignores errors sends it extra calls. The scenario runs with and without outlier detection.
 */
final class FastFailer {
    private static final double LOAD = 0.6;
    private static final Duration DURATION = Duration.ofSeconds(60);
    private static final double FAIR_SHARE = 1.0 / SERVERS;

    private FastFailer() {}

    static Report simulate(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        figures.add(Figure.of(
                "error share, strategy alone",
                measureErrorShare(strategy, OutlierDetection.disabled(), new Cluster(seed))));
        Cluster cluster = new Cluster(seed);
        figures.add(Figure.of("error share", measureErrorShare(strategy, OutlierDetection.defaults(), cluster))
                .withGate(Gate.atMost(FAIR_SHARE / 4)));
        figures.add(Figure.of(
                        "healthy servers ejected",
                        cluster.ejections().countExcluding(cluster.servers().subList(0, 1)))
                .withGate(Gate.atMost(0)));
        return Report.of(figures);
    }

    private static double measureErrorShare(String strategy, OutlierDetection detection, Cluster cluster) {
        Fleets.addServers(cluster, SERVERS, 1);
        cluster.servers().get(0).fail(1, ServiceTime.uniform(Duration.ofMillis(1), Duration.ZERO));
        cluster.addClients(
                CLIENTS,
                () -> Cluster.policy(strategy).outlierDetection(detection).build());
        Recording recording =
                cluster.traffic(LOAD * Fleets.capacity(SERVERS), DURATION).run();
        return recording.failureShare();
    }
}
