package io.rollcall.benchmarks.simulator.scenario;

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
    private static final int PER_SECOND = 300;
    private static final ServiceTime TIME = ServiceTime.logNormal(Duration.ofMillis(20), 0.4);
    private static final Duration LENGTH = Duration.ofSeconds(60);
    private static final Duration FULL = Duration.ofSeconds(20);
    private static final Duration WELL_AGAIN = Duration.ofSeconds(40);
    private static final Duration SOON = WELL_AGAIN.plusSeconds(5);
    private static final Gate HARDLY_ANY = Gate.atMost(0.01);
    private static final Gate FAIR = Gate.between(0.9, 1.1);

    private FullServers() {}

    static Report play(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        for (int servers = 2; servers <= 3; servers++) {
            String one = ", one of " + servers;
            Cluster full = cluster(strategy, seed, servers);
            Server filling = full.servers().get(0);
            full.simulation().at(FULL, () -> filling.refuse(() -> true));
            full.simulation().at(WELL_AGAIN, () -> filling.refuse(() -> false));
            figures.add(refused("full" + one, full));
            figures.add(share("full" + one + ", 5 s later", full, SOON).must(FAIR));

            Cluster limited = cluster(strategy, seed, servers);
            limited.servers().get(0).refuse(above(PER_SECOND / servers / 4, limited));
            figures.add(refused("limited" + one, limited));

            Cluster third = cluster(strategy, seed, servers);
            third.servers().get(0).refuse(everyThird());
            figures.add(refused("every third" + one, third));
            figures.add(share("every third" + one, third, Duration.ZERO).must(Gate.between(0.5, 1)));

            Cluster quota = cluster(strategy, seed, servers);
            quota.servers().forEach(server -> server.refuse(() -> true));
            Recording seen = run(quota);
            double perCall = (double) seen.attempted().between(Duration.ZERO, LENGTH) / seen.calls();
            figures.add(
                    Figure.of("requests per call: quota, " + servers, perCall).must(Gate.atMost(1.05)));
            figures.add(share("quota" + one, quota, Duration.ZERO).must(FAIR));
        }
        return Report.of(figures);
    }

    private static Cluster cluster(String strategy, long seed, int servers) {
        return new Cluster(seed).servers(servers, Server.UNLIMITED, TIME).clients(1, strategy);
    }

    private static Recording run(Cluster cluster) {
        return cluster.traffic(PER_SECOND, LENGTH).run();
    }

    private static Figure refused(String what, Cluster cluster) {
        return Figure.of("refused: " + what, run(cluster).failureShare()).must(HARDLY_ANY);
    }

    /** Returns the first server's share of the requests since {@code from}. A value of 1 means an equal share. */
    private static Figure share(String what, Cluster cluster, Duration from) {
        List<Server> servers = cluster.servers();
        long all = servers.stream()
                .mapToLong(server -> server.received().between(from, LENGTH))
                .sum();
        double own = servers.get(0).received().between(from, LENGTH);
        return Figure.of("share: " + what, own * servers.size() / all);
    }

    private static BooleanSupplier everyThird() {
        int[] calls = {0};
        return () -> ++calls[0] % 3 == 0;
    }

    /** Returns a condition that is true for the requests that exceed {@code perSecond}. */
    private static BooleanSupplier above(int perSecond, Cluster cluster) {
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
