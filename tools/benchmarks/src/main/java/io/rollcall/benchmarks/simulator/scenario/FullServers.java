package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.Server;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Scenario Q13, in which one of a few servers rejects calls within 1 ms. The other servers have spare capacity. The
 * scenario has three variants. The server rejects all calls for 20 s, rejects every third call, or accepts only 25% of
 * its share of the traffic. Only very few calls may fail. The load balancer must still send the rejecting server as
 * much traffic as that server can accept.
 *
 * <p>In the last part, the caller's quota is exhausted and all servers reject calls. The distribution of traffic must
 * not change, and only very few calls may be retried.
 */
final class FullServers {
    private static final int CALLS_PER_SECOND = 300;
    private static final ServiceTime SERVICE_TIME = ServiceTime.logNormal(Duration.ofMillis(20), 0.4);
    private static final Duration DURATION = Duration.ofSeconds(60);
    private static final Duration OVERLOAD_START_TIME = Duration.ofSeconds(20);
    private static final Duration OVERLOAD_END_TIME = Duration.ofSeconds(40);
    private static final Duration RECOVERY_DEADLINE = OVERLOAD_END_TIME.plusSeconds(5);
    private static final Gate FAILURE_GATE = Gate.atMost(0.01);
    private static final Gate FAIR_SHARE_GATE = Gate.between(0.9, 1.1);

    private FullServers() {}

    static Report simulate(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        for (int servers = 2; servers <= 3; servers++) {
            String suffix = ", one of " + servers;
            Cluster fullCluster = createCluster(strategy, seed, servers);
            Server fullServer = fullCluster.servers().get(0);
            fullCluster.simulation().scheduleAt(OVERLOAD_START_TIME, () -> fullServer.rejectWhen(() -> true));
            fullCluster.simulation().scheduleAt(OVERLOAD_END_TIME, () -> fullServer.rejectWhen(() -> false));
            figures.add(measureRejections("full" + suffix, fullCluster));
            figures.add(share("full" + suffix + ", 5 s later", fullCluster, RECOVERY_DEADLINE)
                    .withGate(FAIR_SHARE_GATE));

            Cluster limitedCluster = createCluster(strategy, seed, servers);
            limitedCluster.servers().get(0).rejectWhen(exceedsRate(CALLS_PER_SECOND / servers / 4, limitedCluster));
            figures.add(measureRejections("limited" + suffix, limitedCluster));

            Cluster everyThirdCluster = createCluster(strategy, seed, servers);
            everyThirdCluster.servers().get(0).rejectWhen(everyThird());
            figures.add(measureRejections("every third" + suffix, everyThirdCluster));
            figures.add(share("every third" + suffix, everyThirdCluster, Duration.ZERO)
                    .withGate(Gate.between(0.5, 1)));

            Cluster quotaCluster = createCluster(strategy, seed, servers);
            quotaCluster.servers().forEach(server -> server.rejectWhen(() -> true));
            Recording recording = run(quotaCluster);
            double attemptsPerCall = (double) recording.attempts().between(Duration.ZERO, DURATION) / recording.calls();
            figures.add(Figure.of("requests per call: quota, " + servers, attemptsPerCall)
                    .withGate(Gate.atMost(1.05)));
            figures.add(share("quota" + suffix, quotaCluster, Duration.ZERO).withGate(FAIR_SHARE_GATE));
        }
        return Report.of(figures);
    }

    private static Cluster createCluster(String strategy, long seed, int servers) {
        return new Cluster(seed)
                .addServers(servers, Server.UNLIMITED, SERVICE_TIME)
                .addClients(1, strategy);
    }

    private static Recording run(Cluster cluster) {
        return cluster.traffic(CALLS_PER_SECOND, DURATION).run();
    }

    private static Figure measureRejections(String label, Cluster cluster) {
        return Figure.of("refused: " + label, run(cluster).failureShare()).withGate(FAILURE_GATE);
    }

    /** Returns the first server's share of the requests since {@code start}. A value of 1 means an equal share. */
    private static Figure share(String label, Cluster cluster, Duration start) {
        List<Server> servers = cluster.servers();
        long totalRequests = servers.stream()
                .mapToLong(server -> server.arrivals().between(start, DURATION))
                .sum();
        double firstServerRequests = servers.get(0).arrivals().between(start, DURATION);
        return Figure.of("share: " + label, firstServerRequests * servers.size() / totalRequests);
    }

    private static BooleanSupplier everyThird() {
        int[] calls = {0};
        return () -> ++calls[0] % 3 == 0;
    }

    /** Returns a condition that is true for the requests that exceed {@code perSecond}. */
    private static BooleanSupplier exceedsRate(int perSecond, Cluster cluster) {
        long[] second = {0};
        int[] calls = {0};
        return () -> {
            long now = Duration.ofNanos(cluster.simulation().nanoTime()).toSeconds();
            calls[0] = now == second[0] ? calls[0] + 1 : 1;
            second[0] = now;
            return calls[0] > perSecond;
        };
    }
}
