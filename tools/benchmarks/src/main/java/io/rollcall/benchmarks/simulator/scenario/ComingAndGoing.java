package io.rollcall.benchmarks.simulator.scenario;

import static io.rollcall.benchmarks.simulator.scenario.Fleets.CLIENTS;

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
    private static final SlowStart SLOWLY = SlowStart.over(Duration.ofSeconds(30));
    private static final Duration JOINS = Duration.ofSeconds(20);
    private static final Duration FAILS = Duration.ofSeconds(80);
    private static final Duration HEALS = Duration.ofSeconds(90);
    /** A time shortly after the ejections have ended. */
    private static final Duration RETURNS = Duration.ofSeconds(111);

    private static final Duration LENGTH = Duration.ofSeconds(180);
    private static final Duration STEP = Duration.ofSeconds(5);
    private static final double FAIR = 1.0 / (SERVERS + 1);

    private ComingAndGoing() {}

    static Report play(String strategy, long seed) {
        Cluster cluster = new Cluster(seed);
        Fleets.add(cluster, SERVERS, 1);
        cluster.clients(
                CLIENTS, () -> Cluster.policy(strategy).slowStart(SLOWLY).build());
        Fleets.add(cluster, 1, 1);
        Server patient = cluster.servers().get(0);
        Server newcomer = cluster.servers().get(SERVERS);
        ServiceTime atOnce = ServiceTime.around(Duration.ofMillis(1), Duration.ZERO);
        cluster.simulation().at(JOINS, () -> cluster.announce(cluster.servers()));
        cluster.simulation().at(FAILS, () -> patient.fail(1, atOnce));
        cluster.simulation().at(HEALS, () -> patient.fail(0, atOnce));
        Recording seen =
                cluster.traffic(LOAD * Fleets.capacity(SERVERS), LENGTH).run();
        Shares joining = new Shares(newcomer, seen);
        Shares returning = new Shares(patient, seen);
        return new Report(
                List.of(
                        Figure.of("new server: first 5 s, vs. fair share", joining.from(JOINS))
                                .must(Gate.atMost(0.5)),
                        Figure.of("new server: peak over 5 s, vs. fair share", joining.most(JOINS, FAILS))
                                .must(joining.gate()),
                        Figure.of("new server: after 30 s, vs. fair share", joining.from(JOINS.plusSeconds(35)))
                                .must(Gate.atLeast(0.8)),
                        Figure.of("failing server: after 5 s, vs. fair share", returning.from(FAILS.plus(STEP)))
                                .must(Gate.atMost(0.05)),
                        Figure.of("recovered server: peak over 5 s, vs. fair share", returning.most(HEALS, LENGTH))
                                .must(returning.gate()),
                        Figure.of(
                                        "recovered server: after 45 s, vs. fair share",
                                        returning.from(RETURNS.plusSeconds(45)))
                                .must(Gate.atLeast(0.8)),
                        Figure.of("error share", seen.failureShare())),
                List.of(new Report.Curve(
                        "share of one that fails and returns",
                        "seconds",
                        patient.received().shareOf(seen.began()))));
    }

    /** A server's share of the calls in 5-second windows. A value of 1 means an equal share. */
    private record Shares(Server server, Recording seen) {
        double from(Duration start) {
            return server.received().between(start, start.plus(STEP))
                    / (FAIR * seen.began().between(start, start.plus(STEP)));
        }

        double most(Duration from, Duration to) {
            double most = 0;
            for (Duration at = from; at.plus(STEP).compareTo(to) <= 0; at = at.plusSeconds(1)) {
                most = Math.max(most, from(at));
            }
            return most;
        }

        /**
         * Returns the highest share of the traffic that a server may receive. The limit is an equal share plus four
         * standard deviations. The scenario checks the maximum of hundreds of random samples, so a smaller margin would
         * fail by chance.
         */
        Gate gate() {
            double expected = FAIR * seen.began().between(JOINS, JOINS.plus(STEP));
            return Gate.atMost(1 + 4 / Math.sqrt(expected));
        }
    }
}
