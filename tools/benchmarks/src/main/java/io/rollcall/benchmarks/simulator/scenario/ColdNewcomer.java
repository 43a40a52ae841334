package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.experiment.Gate;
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
    private static final int SMALL_FLEET_SERVERS = 3;
    /** With ring hash, a server with a low weight may get twice its intended share. */
    private static final String UNEVEN_STRATEGY = "ring-hash";

    private static final int COLD_REQUESTS = 500;
    private static final double COLD_SLOWDOWN = 5;
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration JOIN_TIME = MINUTE.plusSeconds(10);
    private static final int MINUTES = 5;

    private ColdNewcomer() {}

    static Report simulate(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        for (int servers : new int[] {SMALL_FLEET_SERVERS, SERVERS}) {
            String label = "p99 ratio, " + servers + " + 1";
            double p99Ratio = worstP99Ratio(strategy, SlowStart.adaptive(), seed, servers);
            Gate gate = Gate.atMost(strategy.equals(UNEVEN_STRATEGY) ? 1.1 : 1.05);
            figures.add(Figure.of(label, p99Ratio).withGate(servers == SERVERS, gate));
            figures.add(
                    Figure.of(label + ", no slow start", worstP99Ratio(strategy, SlowStart.disabled(), seed, servers)));
            figures.add(Figure.of("share after 5 min, " + servers + " + 1", lastShare(strategy, seed, servers))
                    .withGate(Gate.atLeast(0.5)));
        }
        return Report.of(figures);
    }

    private static double worstP99Ratio(String strategy, SlowStart slowStart, long seed, int servers) {
        double worstP99 = 0;
        for (int minute = 0; minute < MINUTES; minute++) {
            Duration start = JOIN_TIME.plus(MINUTE.multipliedBy(minute));
            worstP99 = Math.max(worstP99, p99(createCluster(strategy, slowStart, seed, servers), servers, start));
        }
        return worstP99 / p99(createCluster(strategy, slowStart, seed, servers), servers, JOIN_TIME.minus(MINUTE));
    }

    /** Returns the p99 latency of the minute that starts at {@code start}. */
    private static double p99(Cluster cluster, int servers, Duration start) {
        return run(cluster, servers, start).percentileMillis(0.99);
    }

    private static Recording run(Cluster cluster, int servers, Duration start) {
        return cluster.traffic(LOAD * Fleets.capacity(servers), start.plus(MINUTE))
                .warmup(start)
                .run();
    }

    /** Returns the new server's share of the calls at the end of the run. A result of 1 means an equal share. */
    private static double lastShare(String strategy, long seed, int servers) {
        Cluster cluster = createCluster(strategy, SlowStart.adaptive(), seed, servers);
        Duration start = JOIN_TIME.plus(MINUTE.multipliedBy(MINUTES));
        long calls = run(cluster, servers, start).calls();
        double newServerCalls = cluster.servers().get(servers).arrivals().between(start, start.plus(MINUTE));
        return newServerCalls * (servers + 1) / calls;
    }

    private static Cluster createCluster(String strategy, SlowStart slowStart, long seed, int servers) {
        Cluster cluster = new Cluster(seed);
        Fleets.addServers(cluster, servers, 1);
        cluster.addClients(
                Fleets.CLIENTS,
                () -> Cluster.policy(strategy).slowStart(slowStart).build());
        cluster.addServer(Fleets.WORKERS, coldStartServiceTime(), instance -> instance);
        cluster.announce(cluster.servers().subList(0, servers));
        cluster.simulation().scheduleAt(JOIN_TIME, () -> cluster.announce(cluster.servers()));
        return cluster;
    }

    private static ServiceTime coldStartServiceTime() {
        int[] requestCount = {0};
        ServiceTime coldTime = Fleets.SERVICE_TIME.times(COLD_SLOWDOWN);
        return random -> (requestCount[0]++ < COLD_REQUESTS ? coldTime : Fleets.SERVICE_TIME).nanos(random);
    }
}
