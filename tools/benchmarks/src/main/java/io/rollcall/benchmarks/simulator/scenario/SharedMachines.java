package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.experiment.Gate;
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
    private static final Duration DURATION = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CHANGE_INTERVAL = Duration.ofSeconds(5);
    /** The fraction of time in which a machine has no idle CPUs. */
    private static final double BUSY_TIME_SHARE = 0.25;

    /** The speedup of a server whose machine has idle CPUs. */
    private static final double IDLE_SPEEDUP = 3;

    private static final double[] DEMANDS = {0.75, 1.03, 1.5, 1.74};
    /** The strategies that use the servers' load reports. */
    private static final List<String> LOAD_AWARE_STRATEGIES = List.of("least-request", "peak-ewma");

    private static final double MAX_RATIO_TO_ROUND_ROBIN = 0.2;
    private static final Gate NO_TIMEOUTS = Gate.atMost(0);

    /** The cached round-robin results, which are the baseline for all strategies. */
    private static final Map<Setting, Double> ROUND_ROBIN_TAILS = new ConcurrentHashMap<>();

    private SharedMachines() {}

    private record Setting(long seed, double demand) {
        double tailOfRoundRobin() {
            return run("round-robin", seed, demand).percentileMillis(0.999);
        }
    }

    static Report simulate(String strategy, long seed) {
        boolean isLoadAware = LOAD_AWARE_STRATEGIES.contains(strategy);
        List<Figure> figures = new ArrayList<>();
        for (double demand : DEMANDS) {
            Recording recording = run(strategy, seed, demand);
            double tail = recording.percentileMillis(0.999);
            String suffix = " at " + demand;
            figures.add(Figure.of("p50 ms" + suffix, recording.percentileMillis(0.5)));
            figures.add(Figure.of("p99 ms" + suffix, recording.percentileMillis(0.99)));
            figures.add(Figure.of("p99.9 ms" + suffix, tail));
            figures.add(Figure.of("timeouts" + suffix, 1 - recording.shareWithin(TIMEOUT))
                    .withGate(isLoadAware, NO_TIMEOUTS));
            if (demand > 1) {
                double tailRatio =
                        tail / ROUND_ROBIN_TAILS.computeIfAbsent(new Setting(seed, demand), Setting::tailOfRoundRobin);
                figures.add(Figure.of("p99.9 vs. round-robin" + suffix, tailRatio)
                        .withGate(isLoadAware, Gate.atMost(MAX_RATIO_TO_ROUND_ROBIN)));
            }
        }
        return Report.of(figures);
    }

    private static Recording run(String strategy, long seed, double demand) {
        Cluster cluster = new Cluster(seed);
        Fleets.addServers(cluster, Fleets.SERVERS, 1);
        cluster.servers().forEach(Server::enableLoadReports);
        cluster.addClients(Fleets.CLIENTS, strategy);
        SplittableRandom random = new SplittableRandom(seed);
        cluster.servers().forEach(server -> scheduleBusyPeriods(server, cluster, random));
        return cluster.traffic(demand * Fleets.capacity(Fleets.SERVERS), DURATION)
                .run();
    }

    /** Schedules the periods in which the server's machine has no idle CPUs. */
    private static void scheduleBusyPeriods(Server server, Cluster cluster, SplittableRandom random) {
        Duration changeTime = Duration.ZERO;
        while (changeTime.compareTo(DURATION) < 0) {
            ServiceTime serviceTime = random.nextDouble() < BUSY_TIME_SHARE
                    ? Fleets.SERVICE_TIME
                    : Fleets.SERVICE_TIME.times(1 / IDLE_SPEEDUP);
            cluster.simulation().scheduleAt(changeTime, () -> server.setServiceTime(serviceTime));
            changeTime = changeTime.plusNanos(1 + random.nextLong(2 * CHANGE_INTERVAL.toNanos()));
        }
    }
}
