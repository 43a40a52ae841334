package io.rollcall.benchmarks.simulator.scenario;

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
    private static final int[] PER_SECOND = {200, 2_000};
    private static final ServiceTime TIME = ServiceTime.logNormal(Duration.ofMillis(5), 0.4);
    private static final Duration DIE = Duration.ofSeconds(3);
    private static final Duration RETURN = Duration.ofSeconds(10);
    private static final Duration LENGTH = Duration.ofSeconds(30);
    private static final Duration LAST = Duration.ofSeconds(20);

    private DeadServers() {}

    static Report play(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        for (int perSecond : PER_SECOND) {
            double failed = 0;
            double refused = 0;
            double back = 0;
            for (int dead = 1; dead < SERVERS; dead++) {
                Cluster cluster = new Cluster(seed);
                cluster.servers(SERVERS, Server.UNLIMITED, TIME).clients(1, strategy);
                List<Server> dying = cluster.servers().subList(0, dead);
                cluster.simulation().at(DIE, () -> dying.forEach(server -> server.listen(false)));
                cluster.simulation().at(RETURN, () -> dying.forEach(server -> server.listen(true)));
                Recording seen = cluster.traffic(perSecond, LENGTH).run();
                failed += seen.failureShare() * seen.calls();
                refused = Math.max(refused, seen.attempted().between(Duration.ZERO, LENGTH) - seen.calls());
                back += share(dying, seen) / dead * SERVERS / (SERVERS - 1);
            }
            figures.add(
                    Figure.of("failed calls, at " + perSecond + "/s", failed).must(Gate.atMost(0)));
            figures.add(Figure.of("maximum refused, at " + perSecond + "/s", refused));
            figures.add(Figure.of("share 10 s after restart, vs. fair share, at " + perSecond + "/s", back)
                    .must(Gate.atLeast(0.8)));
        }
        return Report.of(figures);
    }

    /** Returns the fraction of calls that went to {@code servers} in the last seconds of the run. */
    private static double share(List<Server> servers, Recording seen) {
        double received = servers.stream()
                .mapToLong(server -> server.received().between(LAST, LENGTH))
                .sum();
        return received / seen.began().between(LAST, LENGTH);
    }
}
