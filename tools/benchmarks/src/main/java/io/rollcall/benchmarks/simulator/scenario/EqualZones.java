package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.loadbalancer.policy.Locality;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Scenario Z17, in which three zones have equal capacity and equal numbers of callers, at 70% load. Preferring the
 * local zone must not increase latency. If a local instance is busy, the load balancer must therefore send calls to
 * other instances.
 */
final class EqualZones {
    private static final String ZONES = "abc";
    private static final String CALLER_ZONES = ZONES.repeat(3);
    private static final double LOAD = 0.7;
    private static final Duration DURATION = Duration.ofSeconds(60);

    /**
     * The target for zones with only one instance. The p99 latency with zone preference may be at most this multiple of
     * the p99 without zone preference. This target is less strict than for larger zones, because no second local
     * instance can take over a burst of calls. With seeds 1 to 6, all strategies have ratios from 1.16 to 1.24.
     */
    private static final double MAX_SINGLE_INSTANCE_RATIO = 1.25;

    private EqualZones() {}

    static Report simulate(String strategy, long seed) {
        List<Figure> figures = new ArrayList<>();
        for (int servers : new int[] {3, 9, 30}) {
            Cluster cluster = new Cluster(seed);
            Recording baseline = run(new Cluster(seed), strategy, servers, zone -> Locality.disabled());
            Recording zoneRecording = run(cluster, strategy, servers, Locality::auto);
            double p99Ratio = zoneRecording.percentileMillis(0.99) / baseline.percentileMillis(0.99);
            figures.add(Figure.of("p99 vs. no zones, " + servers + " servers", p99Ratio)
                    .withGate(Gate.atMost(servers == 3 ? MAX_SINGLE_INSTANCE_RATIO : 1.05)));
            figures.add(Figure.of(
                    "cross-zone share, " + servers + " servers",
                    (double) cluster.crossZoneCalls().total() / zoneRecording.calls()));
        }
        return Report.of(figures);
    }

    private static Recording run(Cluster cluster, String strategy, int servers, Function<String, Locality> locality) {
        Fleets.addZones(
                cluster,
                ZONES.repeat(servers / ZONES.length()),
                CALLER_ZONES,
                zone -> Cluster.policy(strategy).locality(locality.apply(zone)).build());
        return cluster.traffic(LOAD * Fleets.capacity(servers), DURATION).run();
    }
}
