package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.matrix.FaultMatrix;
import io.rollcall.loadbalancer.strategy.Strategies;
import java.util.List;

/** The list of load-balancing scenarios. */
public final class Scenarios {
    private static final List<String> COMMON_STRATEGIES = List.of("round-robin", "least-request", "peak-ewma");
    private static final List<String> WITH_ORACLE =
            List.of("round-robin", "least-request", "peak-ewma", Cluster.ORACLE);

    private Scenarios() {}

    /** Returns all scenarios in execution order. */
    public static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "L1",
                        "linkerd's experiment: 1 of 11 servers takes 2 s for 30 of 60 s",
                        COMMON_STRATEGIES,
                        SlowForAWhile::simulate),
                new Scenario(
                        "H2",
                        "mixed fleet: half of 50 servers at half speed, load 0.9",
                        WITH_ORACLE,
                        MixedFleet::simulate),
                new Scenario(
                        "O3",
                        "one slow server: 1 of 50 ten times slower, load 0.6",
                        WITH_ORACLE,
                        OneSlowServer::simulate),
                new Scenario(
                        "F5",
                        "fast failer: 1 of 50 fails everything in 1 ms, load 0.6",
                        COMMON_STRATEGIES,
                        FastFailer::simulate),
                new Scenario(
                        "S7",
                        "slow start, ejection and return: shares over time",
                        List.of("round-robin", "smooth-weighted-round-robin", "least-request", "peak-ewma"),
                        ComingAndGoing::simulate),
                new Scenario(
                        "Z17",
                        "equal zones, 3 to 30 servers at load 0.7: p99 compared with no zones",
                        COMMON_STRATEGIES,
                        EqualZones::simulate),
                new Scenario(
                        "R10",
                        "retry storm: all servers at 50 % errors for 20 s, three attempts, a budget of 0.2",
                        COMMON_STRATEGIES,
                        RetryStorm::simulate),
                new Scenario(
                        "K11",
                        "dead servers: 1 to 9 of 10 refuse connections for 7 s, at 200 and 2,000 calls/s",
                        List.copyOf(Strategies.names()),
                        DeadServers::simulate),
                new Scenario(
                        "T12",
                        "small fleets: one server fails two of three calls, never five consecutive calls",
                        List.of("round-robin", "random", "least-request", "peak-ewma"),
                        SmallFleet::simulate),
                new Scenario(
                        "Q13",
                        "overloaded servers and quotas: one of three servers rejects calls, then all servers do",
                        List.copyOf(Strategies.names()),
                        FullServers::simulate),
                new Scenario(
                        "P14",
                        "shared machines: demand of 0.75 to 1.74 times what each server is allotted",
                        List.copyOf(Strategies.names()),
                        SharedMachines::simulate),
                new Scenario(
                        "J15",
                        "a cold server joins under load: p99 of all calls, its first 500 requests take five times as long",
                        List.copyOf(Strategies.names()),
                        ColdNewcomer::simulate),
                new Scenario(
                        "B16",
                        "burst: twice the load for 30 s, which exceeds the servers' capacity",
                        List.of("round-robin", "least-request", "peak-ewma", Burst.WITHOUT_SHEDDING),
                        true,
                        Burst::simulate),
                new Scenario(
                        "M18",
                        "fault matrix: the default policy with many fleet sizes, call rates and faults",
                        List.of(
                                "least-request",
                                "peak-ewma",
                                "round-robin",
                                FaultMatrix.WITHOUT_SCORES,
                                Cluster.ORACLE),
                        FaultMatrix::simulate));
    }
}
