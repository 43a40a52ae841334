package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import io.rollcall.loadbalancer.policy.SlowStart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Scenario J15, in which a cold server joins under load. The server's first 500 requests take 5 times as long as
 * normal. The scenario measures the p99 latency in each of the five minutes after the server joins. The worst of these
 * values is compared with the p99 of the minute before the server joins. For comparison, the scenario also runs without
 * slow start.
 */
final class ColdNewcomer {
    private static final double LOAD = 0.6;
    private static final int SERVERS = 10;
    private static final int FEW = 3;
    /** With ring hash, a server with a low weight may get twice its intended share. */
    private static final String UNEVEN = "ring-hash";

    private static final int COLD_REQUESTS = 500;
    private static final double COLD = 5;
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration JOINS = MINUTE.plusSeconds(10);
    private static final int MINUTES = 5;

    private ColdNewcomer() {}

    static Report play(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        for (int servers : new int[] {FEW, SERVERS}) {
            String beside = "p99 ratio, " + servers + " + 1";
            double earned = worst(strategy, SlowStart.adaptive(), seed, servers);
            Gate hardlyMore = Gate.atMost(strategy.equals(UNEVEN) ? 1.1 : 1.05);
            figures.add(Figure.of(beside, earned).must(servers == SERVERS, hardlyMore));
            figures.add(Figure.of(beside + ", no slow start", worst(strategy, SlowStart.disabled(), seed, servers)));
            figures.add(Figure.of("share after 5 min, " + servers + " + 1", lastShare(strategy, seed, servers))
                    .must(Gate.atLeast(0.5)));
        }
        return Report.of(figures);
    }

    private static double worst(String strategy, SlowStart slowStart, long seed, int servers) {
        double worst = 0;
        for (int minute = 0; minute < MINUTES; minute++) {
            Duration from = JOINS.plus(MINUTE.multipliedBy(minute));
            worst = Math.max(worst, p99(cluster(strategy, slowStart, seed, servers), servers, from));
        }
        return worst / p99(cluster(strategy, slowStart, seed, servers), servers, JOINS.minus(MINUTE));
    }

    /** Returns the p99 latency of the minute that starts at {@code from}. */
    private static double p99(Cluster cluster, int servers, Duration from) {
        return run(cluster, servers, from).percentileMillis(0.99);
    }

    private static Recording run(Cluster cluster, int servers, Duration from) {
        return cluster.traffic(LOAD * Fleets.capacity(servers), from.plus(MINUTE))
                .warmup(from)
                .run();
    }

    /** Returns the new server's share of the calls at the end of the run. A result of 1 means an equal share. */
    private static double lastShare(String strategy, long seed, int servers) {
        Cluster cluster = cluster(strategy, SlowStart.adaptive(), seed, servers);
        Duration from = JOINS.plus(MINUTE.multipliedBy(MINUTES));
        long calls = run(cluster, servers, from).calls();
        double own = cluster.servers().get(servers).received().between(from, from.plus(MINUTE));
        return own * (servers + 1) / calls;
    }

    private static Cluster cluster(String strategy, SlowStart slowStart, long seed, int servers) {
        Cluster cluster = new Cluster(seed);
        Fleets.add(cluster, servers, 1);
        cluster.clients(
                Fleets.CLIENTS,
                () -> Cluster.policy(strategy).slowStart(slowStart).build());
        cluster.server(Fleets.WORKERS, coldAtFirst(), instance -> instance);
        cluster.announce(cluster.servers().subList(0, servers));
        cluster.simulation().at(JOINS, () -> cluster.announce(cluster.servers()));
        return cluster;
    }

    private static ServiceTime coldAtFirst() {
        int[] served = {0};
        ServiceTime cold = Fleets.NORMAL.times(COLD);
        return random -> (served[0]++ < COLD_REQUESTS ? cold : Fleets.NORMAL).nanos(random);
    }
}
