package io.rollcall.benchmarks.simulator.scenario;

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
    private static final double PER_SECOND = 1_000;
    private static final ServiceTime NORMAL = ServiceTime.around(Duration.ofMillis(167), Duration.ofMillis(5));
    private static final ServiceTime SLOW = ServiceTime.around(Duration.ofSeconds(2), Duration.ZERO);
    private static final Duration SLOW_FROM = Duration.ofSeconds(15);
    private static final Duration NORMAL_FROM = Duration.ofSeconds(45);
    private static final Duration LENGTH = Duration.ofSeconds(60);
    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final double ANSWERED = 0.999;
    private static final double DRAINED = 0.1;

    private SlowForAWhile() {}

    static Report play(String strategy, long seed) {
        Cluster cluster = new Cluster(seed);
        cluster.servers(SERVERS, Server.UNLIMITED, NORMAL).clients(1, strategy);
        Server slow = cluster.servers().get(0);
        cluster.simulation().at(SLOW_FROM, () -> slow.serviceTime(SLOW));
        cluster.simulation().at(NORMAL_FROM, () -> slow.serviceTime(NORMAL));
        Recording seen = cluster.traffic(PER_SECOND, LENGTH).run();
        List<Double> share = slow.received().shareOf(seen.began());
        List<Figure> figures = new ArrayList<>();
        figures.add(Figure.of("responses within 1 s", seen.shareWithin(LIMIT))
                .must(strategy.equals("peak-ewma"), Gate.atLeast(ANSWERED)));
        figures.add(Figure.of("seconds to drain the slow server", drained(share)));
        figures.addAll(Fleets.latencies(seen));
        return new Report(figures, List.of(new Report.Curve("share of the slow server", "seconds", share)));
    }

    /**
     * Returns the seconds until the slow server's traffic drops below 10% of an equal share. If the traffic never drops
     * that far, returns the length of the slow period.
     */
    private static double drained(List<Double> share) {
        int from = (int) SLOW_FROM.toSeconds();
        for (int second = from; second < NORMAL_FROM.toSeconds(); second++) {
            if (share.get(second) < DRAINED / SERVERS) {
                return second - from;
            }
        }
        return NORMAL_FROM.minus(SLOW_FROM).toSeconds();
    }
}
