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
 * Scenario T12, which runs with two to five servers. One server fails 67% of its calls, but never five consecutive
 * calls. In the second part, all servers fail 67% of their calls, and no server may be ejected.
 */
final class SmallFleet {
    private static final int PER_SECOND = 120;
    private static final int MAX_FAILED_CALLS = 550;
    private static final ServiceTime TIME = ServiceTime.logNormal(Duration.ofMillis(5), 0.4);
    private static final Duration LENGTH = Duration.ofSeconds(60);

    private SmallFleet() {}

    static Report play(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        for (int servers = 2; servers <= 5; servers++) {
            Cluster one = cluster(strategy, seed, servers, 1);
            Recording seen = one.traffic(PER_SECOND, LENGTH).run();
            figures.add(Figure.of("failed calls, one of " + servers, seen.failureShare() * seen.calls())
                    .must(Gate.atMost(MAX_FAILED_CALLS)));
            Cluster all = cluster(strategy, seed, servers, servers);
            all.traffic(PER_SECOND, LENGTH).run();
            long ejected = one.ejections().ofOthersThan(one.servers().subList(0, 1))
                    + all.ejections().ofOthersThan(List.of());
            figures.add(Figure.of("unnecessary ejections, fleet of " + servers, ejected)
                    .must(Gate.atMost(0)));
        }
        return Report.of(figures);
    }

    private static Cluster cluster(String strategy, long seed, int servers, int failing) {
        Cluster cluster = new Cluster(seed).servers(servers, Server.UNLIMITED, TIME);
        cluster.servers().subList(0, failing).forEach(server -> server.fail(twoOfThree(), TIME));
        return cluster.clients(1, strategy);
    }

    private static BooleanSupplier twoOfThree() {
        int[] calls = {0};
        return () -> calls[0]++ % 3 != 0;
    }
}
