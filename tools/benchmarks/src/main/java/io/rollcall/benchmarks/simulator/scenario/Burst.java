package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.experiment.Gate;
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
    private static final double BURST_FACTOR = 2;
    private static final Duration BURST_START_TIME = Duration.ofSeconds(30);
    private static final Duration BURST_END_TIME = Duration.ofSeconds(60);
    private static final Duration RECOVERY_DEADLINE = BURST_END_TIME.plusSeconds(5);
    private static final Duration DURATION = Duration.ofSeconds(120);

    private Burst() {}

    static Report simulate(String strategy, long seed) {
        boolean shedding = !strategy.equals(WITHOUT_SHEDDING);
        Cluster cluster = new Cluster(seed);
        Fleets.addServers(cluster, SERVERS, 1);
        if (shedding) {
            cluster.servers().forEach(Server::enableLoadShedding);
        }
        cluster.addClients(CLIENTS, shedding ? strategy : "round-robin");
        double capacity = Fleets.capacity(SERVERS);
        Recording recording = cluster.traffic(LOAD * capacity, DURATION)
                .multiplyRate(BURST_FACTOR, BURST_START_TIME, BURST_END_TIME)
                .run();

        double burstGoodput = recording.fastCalls().between(BURST_START_TIME, BURST_END_TIME)
                / (capacity * BURST_END_TIME.minus(BURST_START_TIME).toSeconds());
        double recoveredShare = (double) recording.fastCalls().between(RECOVERY_DEADLINE, DURATION)
                / recording.startedCalls().between(RECOVERY_DEADLINE, DURATION);
        double baselineP99 = recording.percentileMillis(0.99, Duration.ofSeconds(10), BURST_START_TIME);
        return new Report(
                List.of(
                        Figure.of("served within 1 s during the burst, vs. capacity", burstGoodput)
                                .withGate(shedding, Gate.atLeast(0.95)),
                        Figure.of(
                                "p99 during the burst, vs. before",
                                recording.percentileMillis(0.99, BURST_START_TIME, BURST_END_TIME) / baselineP99),
                        Figure.of("served from 5 s after the burst", recoveredShare)
                                .withGate(shedding, Gate.atLeast(0.999)),
                        Figure.of(
                                        "p99 from 5 s after the burst, vs. before",
                                        recording.percentileMillis(0.99, RECOVERY_DEADLINE, DURATION) / baselineP99)
                                .withGate(shedding, Gate.atMost(1.1))),
                List.of(new Report.Curve(
                        "calls served within a second",
                        "seconds",
                        recording.fastCalls().shareOf(recording.startedCalls()))));
    }
}
