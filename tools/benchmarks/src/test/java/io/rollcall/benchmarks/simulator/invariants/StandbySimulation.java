package io.rollcall.benchmarks.simulator.invariants;

import io.rollcall.benchmarks.simulator.engine.Caller;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.Server;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.RequestContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Sends idempotent calls to primary instances in zone a and standbys in zone b. Each serves 50 calls per second. */
final class StandbySimulation {
    private static final int WORKERS = 2;
    private static final int CALLERS = 2;
    private static final ServiceTime SERVICE_TIME = ServiceTime.uniform(Duration.ofMillis(40), Duration.ofMillis(12));
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration FAULT_START = Duration.ofSeconds(10);
    private static final Duration MEASUREMENT_START = FAULT_START.plusSeconds(30);

    enum Fault {
        REFUSED,
        STATUS_500,
        STATUS_503,
        STATUS_429,
        RETRY_AFTER,
        HANGING;

        void apply(Server server, double share) {
            switch (this) {
                case REFUSED -> server.setListening(share == 0);
                case STATUS_500 -> server.intercept(share, reply -> reply.respond(500));
                case STATUS_503 -> server.intercept(share, reply -> reply.respond(503));
                case STATUS_429 -> server.intercept(share, reply -> reply.respond(429));
                case RETRY_AFTER -> server.intercept(share, reply -> reply.respond(503, Map.of("Retry-After", "60")));
                case HANGING -> server.intercept(share, reply -> {});
            }
        }
    }

    /** The percentages of the calls that started once the fault was 30 s old, and the warnings of both callers. */
    record Result(double failedPercent, double standbyPercent, List<String> warnings) {}

    int primaryCount = 3;
    int faultyCount = 2;
    int standbyCount = 3;
    double callsPerSecond = 75;
    /** The calls that each standby gets from callers outside this simulation. */
    double otherCallsPerSecond;

    Fault fault = Fault.STATUS_500;
    double faultRate = 1;
    Duration end = MEASUREMENT_START.plusSeconds(60);
    long faultEndSeconds = end.toSeconds();
    /** Whether the primary instances are a preview, which all calls ask for. */
    boolean isPreview;

    private final Cluster cluster;

    StandbySimulation(long seed) {
        this.cluster = new Cluster(seed);
    }

    Result run(ServicePolicy.Builder policy) {
        Map<String, String> lane = isPreview ? Map.of("lane", "a") : Map.of();
        for (int i = 0; i < primaryCount; i++) {
            cluster.addServer(
                    WORKERS, SERVICE_TIME, instance -> instance.metadata(lane).zone("a"));
        }
        for (int i = 0; i < standbyCount; i++) {
            scheduleOtherCalls(cluster.addServer(WORKERS, SERVICE_TIME, instance -> instance.zone("b")));
        }
        List<Server> servers = cluster.servers();
        for (Server server : servers.subList(0, faultyCount)) {
            cluster.simulation().scheduleAt(FAULT_START, () -> fault.apply(server, faultRate));
            cluster.simulation().scheduleAt(Duration.ofSeconds(faultEndSeconds), () -> fault.apply(server, 0));
        }
        Recording recording = cluster.addClients(CALLERS, policy.timeout(TIMEOUT)::build)
                .traffic(callsPerSecond, end)
                .context(RequestContext.of("x-zone", "a"))
                .warmup(MEASUREMENT_START)
                .run();
        double standbyCalls = servers.stream()
                .skip(primaryCount)
                .mapToDouble(server -> server.arrivals().between(MEASUREMENT_START, end))
                .sum();
        return new Result(100 * recording.failureShare(), 100 * standbyCalls / recording.calls(), cluster.warnings());
    }

    private void scheduleOtherCalls(Server standby) {
        SplittableRandom random = cluster.simulation().random();
        for (int i = 0; i < otherCallsPerSecond * end.toSeconds(); i++) {
            double seconds = SERVICE_TIME.nanos(random) / 1e9;
            cluster.simulation().schedule(random.nextLong(end.toNanos()), () -> standby.enqueue(seconds, () -> {}));
        }
    }

    String explanation() {
        Caller caller = cluster.clients().get(0);
        return caller.balancer().explain(RequestContext.empty()).toString();
    }
}
