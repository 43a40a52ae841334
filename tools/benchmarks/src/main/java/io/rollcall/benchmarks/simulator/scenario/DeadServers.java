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
 * Scenario K11, in which several of ten servers stop simultaneously. The scenario runs nine times, with one to nine
 * stopped servers. The stopped servers stay registered and refuse connections until they restart. No call may fail, and
 * only very few calls may go to the stopped servers.
 *
 * <p>The restarted servers must quickly regain their share of the traffic. This target applies to the average of the
 * nine runs. A single run with few calls is too noisy, because a restarted server gets more calls only after its first
 * calls succeed. Giving a restarted server more traffic initially would reduce the noise. However, the p99 latency in
 * {@link ColdNewcomer} would then rise by up to 20%.
 */
final class DeadServers {
    private static final int SERVERS = 10;
    private static final int[] CALL_RATES = {200, 2_000};
    private static final ServiceTime SERVICE_TIME = ServiceTime.logNormal(Duration.ofMillis(5), 0.4);
    private static final Duration STOP_TIME = Duration.ofSeconds(3);
    private static final Duration RESTART_TIME = Duration.ofSeconds(10);
    private static final Duration DURATION = Duration.ofSeconds(30);
    private static final Duration MEASUREMENT_START_TIME = Duration.ofSeconds(20);

    private DeadServers() {}

    static Report simulate(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        for (int perSecond : CALL_RATES) {
            double failedCalls = 0;
            double maxRefusals = 0;
            double regainedShare = 0;
            for (int stoppedCount = 1; stoppedCount < SERVERS; stoppedCount++) {
                Cluster cluster = new Cluster(seed);
                cluster.addServers(SERVERS, Server.UNLIMITED, SERVICE_TIME).addClients(1, strategy);
                List<Server> stoppedServers = cluster.servers().subList(0, stoppedCount);
                cluster.simulation()
                        .scheduleAt(STOP_TIME, () -> stoppedServers.forEach(server -> server.setListening(false)));
                cluster.simulation()
                        .scheduleAt(RESTART_TIME, () -> stoppedServers.forEach(server -> server.setListening(true)));
                Recording recording = cluster.traffic(perSecond, DURATION).run();
                failedCalls += recording.failureShare() * recording.calls();
                maxRefusals = Math.max(
                        maxRefusals, recording.attempts().between(Duration.ZERO, DURATION) - recording.calls());
                regainedShare += share(stoppedServers, recording) / stoppedCount * SERVERS / (SERVERS - 1);
            }
            figures.add(Figure.of("failed calls, at " + perSecond + "/s", failedCalls)
                    .withGate(Gate.atMost(0)));
            figures.add(Figure.of("maximum refused, at " + perSecond + "/s", maxRefusals));
            figures.add(Figure.of("share 10 s after restart, vs. fair share, at " + perSecond + "/s", regainedShare)
                    .withGate(Gate.atLeast(0.8)));
        }
        return Report.of(figures);
    }

    /** Returns the fraction of calls that went to {@code servers} in the last seconds of the run. */
    private static double share(List<Server> servers, Recording recording) {
        double receivedCalls = servers.stream()
                .mapToLong(server -> server.arrivals().between(MEASUREMENT_START_TIME, DURATION))
                .sum();
        return receivedCalls / recording.startedCalls().between(MEASUREMENT_START_TIME, DURATION);
    }
}
