package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.Server;
import java.time.Duration;
import java.util.List;

/**
 * Scenario B16, in which the load doubles for 30 s and reaches 1.4 times the servers' capacity. With load shedding, the
 * servers reject the excess requests and recover within 5 s after the burst. Without load shedding, callers have to
 * wait until the servers have processed their backlog.
 */
final class Burst {
    static final String WITHOUT_SHEDDING = "round-robin without shedding";

    private static final int SERVERS = 10;
    private static final int CLIENTS = 4;
    private static final double LOAD = 0.7;
    private static final double MORE = 2;
    private static final Duration FROM = Duration.ofSeconds(30);
    private static final Duration TO = Duration.ofSeconds(60);
    private static final Duration SOON = TO.plusSeconds(5);
    private static final Duration LENGTH = Duration.ofSeconds(120);

    private Burst() {}

    static Report play(String strategy, long seed) {
        boolean shedding = !strategy.equals(WITHOUT_SHEDDING);
        Cluster cluster = new Cluster(seed);
        Fleets.add(cluster, SERVERS, 1);
        if (shedding) {
            cluster.servers().forEach(Server::shed);
        }
        cluster.clients(CLIENTS, shedding ? strategy : "round-robin");
        double capacity = Fleets.capacity(SERVERS);
        Recording seen =
                cluster.traffic(LOAD * capacity, LENGTH).times(MORE, FROM, TO).run();

        double served =
                seen.prompt().between(FROM, TO) / (capacity * TO.minus(FROM).toSeconds());
        double after =
                (double) seen.prompt().between(SOON, LENGTH) / seen.began().between(SOON, LENGTH);
        double usual = seen.percentileMillis(0.99, Duration.ofSeconds(10), FROM);
        return new Report(
                List.of(
                        Figure.of("served within 1 s during the burst, vs. capacity", served)
                                .must(shedding, Gate.atLeast(0.95)),
                        Figure.of("p99 during the burst, vs. before", seen.percentileMillis(0.99, FROM, TO) / usual),
                        Figure.of("served from 5 s after the burst", after).must(shedding, Gate.atLeast(0.999)),
                        Figure.of(
                                        "p99 from 5 s after the burst, vs. before",
                                        seen.percentileMillis(0.99, SOON, LENGTH) / usual)
                                .must(shedding, Gate.atMost(1.1))),
                List.of(new Report.Curve(
                        "calls served within a second", "seconds", seen.prompt().shareOf(seen.began()))));
    }
}
