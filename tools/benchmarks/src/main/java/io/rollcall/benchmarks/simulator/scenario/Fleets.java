package io.rollcall.benchmarks.simulator.scenario;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Creates the servers and clients that most scenarios use. There are 20 clients and 50 servers. Each server has four
 * workers and a mean service time of 28 ms. With these values, round robin, power of two choices and the oracle
 * strategy match the reference simulator within a few percent.
 */
final class Fleets {
    static final int SERVERS = 50;
    static final int CLIENTS = 20;
    static final int WORKERS = 4;
    static final Duration MEAN_SERVICE_TIME = Duration.ofMillis(28);
    static final ServiceTime SERVICE_TIME = ServiceTime.logNormal(MEAN_SERVICE_TIME, 0.4);

    private Fleets() {}

    /** Adds {@code count} servers that are slower by {@code factor}. */
    static void addServers(Cluster cluster, int count, double factor) {
        cluster.addServers(count, WORKERS, SERVICE_TIME.times(factor));
    }

    /**
     * Adds servers and clients. Each letter in {@code servers} or {@code clients} adds one server or client in the zone
     * with that name. Every client gets the list of all clients.
     *
     * @param policy returns the policy for the clients in a zone
     */
    static void addZones(Cluster cluster, String servers, String clients, Function<String, ServicePolicy> policy) {
        for (String zone : servers.split("")) {
            cluster.addServer(WORKERS, SERVICE_TIME, instance -> instance.zone(zone));
        }
        List<ServiceInstance> callers = new ArrayList<>();
        for (String zone : clients.split("")) {
            cluster.addClient(policy.apply(zone));
            callers.add(ServiceInstance.named("caller")
                    .id("c-" + callers.size())
                    .host("10.1.0.1")
                    .port(80)
                    .zone(zone)
                    .build());
        }
        cluster.setCallers(callers);
    }

    /** Returns the requests per second that the given number of full-speed servers can handle. */
    static double capacity(double servers) {
        return servers * WORKERS / (MEAN_SERVICE_TIME.toNanos() / 1e9);
    }

    /** Returns the latency percentiles that every scenario reports. */
    static List<Figure> latencies(Recording recording) {
        return List.of(
                Figure.of("p50 ms", recording.percentileMillis(0.5)),
                Figure.of("p99 ms", recording.percentileMillis(0.99)),
                Figure.of("p99.9 ms", recording.percentileMillis(0.999)));
    }

    /** Returns a copy of {@code figures} in which the named metric has the given target. */
    static List<Figure> withGate(List<Figure> figures, String metric, Gate gate) {
        if (figures.stream().noneMatch(figure -> figure.metric().equals(metric))) {
            throw new IllegalArgumentException("metric: " + metric + " (expected: a metric of " + figures + ")");
        }
        return figures.stream()
                .map(figure -> figure.withGate(figure.metric().equals(metric), gate))
                .toList();
    }
}
