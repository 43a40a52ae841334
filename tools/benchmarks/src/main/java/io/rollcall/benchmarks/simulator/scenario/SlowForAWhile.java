package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.Server;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Scenario L1, which reproduces linkerd's experiment from "Beyond Round Robin" (2016). One client sends 1,000 requests
 * per second to 11 servers. For 30 s, one server takes 2 s to respond. The scenario measures how many requests get a
 * response within 1 s.
 */
final class SlowForAWhile {
    private static final int SERVERS = 11;
    private static final double CALLS_PER_SECOND = 1_000;
    private static final ServiceTime NORMAL_SERVICE_TIME =
            ServiceTime.uniform(Duration.ofMillis(167), Duration.ofMillis(5));
    private static final ServiceTime SLOW_SERVICE_TIME = ServiceTime.uniform(Duration.ofSeconds(2), Duration.ZERO);
    private static final Duration SLOWDOWN_TIME = Duration.ofSeconds(15);
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(45);
    private static final Duration DURATION = Duration.ofSeconds(60);
    private static final Duration LATENCY_THRESHOLD = Duration.ofSeconds(1);
    private static final double MIN_FAST_SHARE = 0.999;
    private static final double DRAINED_SHARE = 0.1;

    private SlowForAWhile() {}

    static Report simulate(String strategy, long seed) {
        Cluster cluster = new Cluster(seed);
        cluster.addServers(SERVERS, Server.UNLIMITED, NORMAL_SERVICE_TIME).addClients(1, strategy);
        Server slowServer = cluster.servers().get(0);
        cluster.simulation().scheduleAt(SLOWDOWN_TIME, () -> slowServer.setServiceTime(SLOW_SERVICE_TIME));
        cluster.simulation().scheduleAt(RECOVERY_TIME, () -> slowServer.setServiceTime(NORMAL_SERVICE_TIME));
        Recording recording = cluster.traffic(CALLS_PER_SECOND, DURATION).run();
        List<Double> shares = slowServer.arrivals().shareOf(recording.startedCalls());
        List<Figure> figures = new ArrayList<>();
        figures.add(Figure.of("responses within 1 s", recording.shareWithin(LATENCY_THRESHOLD))
                .withGate(strategy.equals("peak-ewma"), Gate.atLeast(MIN_FAST_SHARE)));
        figures.add(Figure.of("seconds to drain the slow server", secondsToDrain(shares)));
        figures.addAll(Fleets.latencies(recording));
        return new Report(figures, List.of(new Report.Curve("share of the slow server", "seconds", shares)));
    }

    /**
     * Returns the seconds until the slow server's traffic drops below 10% of an equal share. If the traffic never drops
     * that far, returns the length of the slow period.
     */
    private static double secondsToDrain(List<Double> shares) {
        int startSecond = (int) SLOWDOWN_TIME.toSeconds();
        for (int second = startSecond; second < RECOVERY_TIME.toSeconds(); second++) {
            if (shares.get(second) < DRAINED_SHARE / SERVERS) {
                return second - startSecond;
            }
        }
        return RECOVERY_TIME.minus(SLOWDOWN_TIME).toSeconds();
    }
}
