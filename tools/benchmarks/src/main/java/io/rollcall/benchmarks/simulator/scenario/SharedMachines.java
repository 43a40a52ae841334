package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.Server;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Scenario P14, which reproduces the setup of the Prequal paper. Each server is allocated part of a machine, and runs
 * faster while other tenants leave the machine idle. The idle capacity changes every few seconds. The load exceeds the
 * servers' allocated capacity, so calls must go to machines with idle capacity. Calls time out after 5 s.
 */
final class SharedMachines {
    private static final Duration LENGTH = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CHANGE = Duration.ofSeconds(5);
    /** The fraction of time in which a machine has no idle CPUs. */
    private static final double CROWDED = 0.25;

    /** The speedup of a server whose machine has idle CPUs. */
    private static final double FASTER = 3;

    private static final double[] DEMANDS = {0.75, 1.03, 1.5, 1.74};
    /** The strategies that use the servers' load reports. */
    private static final List<String> INFORMED = List.of("least-request", "peak-ewma");

    private static final double OF_ROUND_ROBIN = 0.2;
    private static final Gate NONE = Gate.atMost(0);

    /** The cached round-robin results, which are the baseline for all strategies. */
    private static final Map<Setting, Double> ROUND_ROBIN = new ConcurrentHashMap<>();

    private SharedMachines() {}

    private record Setting(long seed, double demand) {
        double tailOfRoundRobin() {
            return run("round-robin", seed, demand).percentileMillis(0.999);
        }
    }

    static Report play(String strategy, long seed) {
        boolean informed = INFORMED.contains(strategy);
        List<Figure> figures = new ArrayList<>();
        for (double demand : DEMANDS) {
            Recording seen = run(strategy, seed, demand);
            double tail = seen.percentileMillis(0.999);
            String at = " at " + demand;
            figures.add(Figure.of("p50 ms" + at, seen.percentileMillis(0.5)));
            figures.add(Figure.of("p99 ms" + at, seen.percentileMillis(0.99)));
            figures.add(Figure.of("p99.9 ms" + at, tail));
            figures.add(
                    Figure.of("timeouts" + at, 1 - seen.shareWithin(TIMEOUT)).must(informed, NONE));
            if (demand > 1) {
                double beside =
                        tail / ROUND_ROBIN.computeIfAbsent(new Setting(seed, demand), Setting::tailOfRoundRobin);
                figures.add(
                        Figure.of("p99.9 vs. round-robin" + at, beside).must(informed, Gate.atMost(OF_ROUND_ROBIN)));
            }
        }
        return Report.of(figures);
    }

    private static Recording run(String strategy, long seed, double demand) {
        Cluster cluster = new Cluster(seed);
        Fleets.add(cluster, Fleets.SERVERS, 1);
        cluster.servers().forEach(Server::reportLoad);
        cluster.clients(Fleets.CLIENTS, strategy);
        SplittableRandom random = new SplittableRandom(seed);
        cluster.servers().forEach(server -> lend(server, cluster, random));
        return cluster.traffic(demand * Fleets.capacity(Fleets.SERVERS), LENGTH).run();
    }

    /** Schedules the periods in which the server's machine has no idle CPUs. */
    private static void lend(Server server, Cluster cluster, SplittableRandom random) {
        Duration at = Duration.ZERO;
        while (at.compareTo(LENGTH) < 0) {
            ServiceTime time = random.nextDouble() < CROWDED ? Fleets.NORMAL : Fleets.NORMAL.times(1 / FASTER);
            cluster.simulation().at(at, () -> server.serviceTime(time));
            at = at.plusNanos(1 + random.nextLong(2 * CHANGE.toNanos()));
        }
    }
}
