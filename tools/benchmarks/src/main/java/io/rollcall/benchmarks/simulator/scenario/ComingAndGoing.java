package io.rollcall.benchmarks.simulator.scenario;

import static io.rollcall.benchmarks.simulator.scenario.Fleets.CLIENTS;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.Server;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import io.rollcall.loadbalancer.policy.SlowStart;
import java.time.Duration;
import java.util.List;

/**
 * Scenario S7, in which one server joins, while another server fails, is ejected and recovers. The new server has a
 * slow start of 30 s. The recovered server gets more traffic as its health score improves. The traffic of both servers
 * must rise to an equal share, but not above it.
 */
final class ComingAndGoing {
    private static final int SERVERS = 10;
    private static final double LOAD = 0.6;
    private static final SlowStart SLOW_START = SlowStart.over(Duration.ofSeconds(30));
    private static final Duration JOIN_TIME = Duration.ofSeconds(20);
    private static final Duration FAILURE_TIME = Duration.ofSeconds(80);
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(90);
    /** A time shortly after the ejections have ended. */
    private static final Duration RETURN_TIME = Duration.ofSeconds(111);

    private static final Duration DURATION = Duration.ofSeconds(180);
    private static final Duration WINDOW = Duration.ofSeconds(5);
    private static final double FAIR_SHARE = 1.0 / (SERVERS + 1);

    private ComingAndGoing() {}

    static Report simulate(String strategy, long seed) {
        Cluster cluster = new Cluster(seed);
        Fleets.addServers(cluster, SERVERS, 1);
        cluster.addClients(
                CLIENTS, () -> Cluster.policy(strategy).slowStart(SLOW_START).build());
        Fleets.addServers(cluster, 1, 1);
        Server failingServer = cluster.servers().get(0);
        Server newServer = cluster.servers().get(SERVERS);
        ServiceTime errorLatency = ServiceTime.uniform(Duration.ofMillis(1), Duration.ZERO);
        cluster.simulation().scheduleAt(JOIN_TIME, () -> cluster.announce(cluster.servers()));
        cluster.simulation().scheduleAt(FAILURE_TIME, () -> failingServer.fail(1, errorLatency));
        cluster.simulation().scheduleAt(RECOVERY_TIME, () -> failingServer.fail(0, errorLatency));
        Recording recording =
                cluster.traffic(LOAD * Fleets.capacity(SERVERS), DURATION).run();
        Shares newShares = new Shares(newServer, recording);
        Shares failingShares = new Shares(failingServer, recording);
        return new Report(
                List.of(
                        Figure.of("new server: first 5 s, vs. fair share", newShares.shareAt(JOIN_TIME))
                                .withGate(Gate.atMost(0.5)),
                        Figure.of(
                                        "new server: peak over 5 s, vs. fair share",
                                        newShares.peakShare(JOIN_TIME, FAILURE_TIME))
                                .withGate(newShares.gate()),
                        Figure.of(
                                        "new server: after 30 s, vs. fair share",
                                        newShares.shareAt(JOIN_TIME.plusSeconds(35)))
                                .withGate(Gate.atLeast(0.8)),
                        Figure.of(
                                        "failing server: after 5 s, vs. fair share",
                                        failingShares.shareAt(FAILURE_TIME.plus(WINDOW)))
                                .withGate(Gate.atMost(0.05)),
                        Figure.of(
                                        "recovered server: peak over 5 s, vs. fair share",
                                        failingShares.peakShare(RECOVERY_TIME, DURATION))
                                .withGate(failingShares.gate()),
                        Figure.of(
                                        "recovered server: after 45 s, vs. fair share",
                                        failingShares.shareAt(RETURN_TIME.plusSeconds(45)))
                                .withGate(Gate.atLeast(0.8)),
                        Figure.of("error share", recording.failureShare())),
                List.of(new Report.Curve(
                        "share of one that fails and returns",
                        "seconds",
                        failingServer.arrivals().shareOf(recording.startedCalls()))));
    }

    /** A server's share of the calls in 5-second windows. A value of 1 means an equal share. */
    private record Shares(Server server, Recording recording) {
        double shareAt(Duration start) {
            return server.arrivals().between(start, start.plus(WINDOW))
                    / (FAIR_SHARE * recording.startedCalls().between(start, start.plus(WINDOW)));
        }

        double peakShare(Duration from, Duration to) {
            double peak = 0;
            for (Duration start = from; start.plus(WINDOW).compareTo(to) <= 0; start = start.plusSeconds(1)) {
                peak = Math.max(peak, shareAt(start));
            }
            return peak;
        }

        /**
         * Returns the highest share of the traffic that a server may receive. The limit is an equal share plus four
         * standard deviations. The scenario checks the maximum of hundreds of random samples, so a smaller margin would
         * fail by chance.
         */
        Gate gate() {
            double expected = FAIR_SHARE * recording.startedCalls().between(JOIN_TIME, JOIN_TIME.plus(WINDOW));
            return Gate.atMost(1 + 4 / Math.sqrt(expected));
        }
    }
}
