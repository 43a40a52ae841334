package io.rollcall.benchmarks.simulator.matrix;

import io.rollcall.benchmarks.simulator.engine.Oracle;
import io.rollcall.benchmarks.simulator.engine.Server;
import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.engine.Transport;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** The simulated servers for one row of the fault matrix. Only the simulation thread may use this class. */
final class FaultyFleet {
    static final String OTHER_PATH = "/reports/7";
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final double ERROR_SECONDS = 0.002;

    private final Situation situation;
    private final Simulation simulation;
    private final double faultStart;
    private final SplittableRandom random;
    private final int[] generations;
    private final List<Server> servers = new ArrayList<>();

    FaultyFleet(Situation situation, Simulation simulation, double faultStart) {
        this.situation = situation;
        this.simulation = simulation;
        this.faultStart = faultStart;
        this.random = simulation.random();
        this.generations = new int[situation.servers];
        int workers = situation.workers == 0 ? Server.UNLIMITED : situation.workers;
        instances().forEach(instance -> servers.add(new Server(simulation, instance, workers, random)));
    }

    List<ServiceInstance> instances() {
        return IntStream.range(0, situation.servers)
                .mapToObj(server -> ServiceInstance.named("service")
                        .id("s" + server + "-" + generations[server])
                        .host("10.0.0." + (1 + generations[server]))
                        .port(1 + server)
                        .zone("z" + server * 3 / situation.servers)
                        .version(server == 0 ? "2.0.0" : "1.0.0")
                        .weight(server == 0 ? situation.firstWeight : 100)
                        .build())
                .toList();
    }

    static int indexOf(ServiceInstance instance) {
        return instance.port() - 1;
    }

    void restart(int server) {
        generations[server]++;
    }

    /** Handles a request, and passes its status to {@code reply} exactly once. */
    void handle(int server, boolean otherPath, int owner, Transport.Reply reply) {
        Fault.Response response = response(server, otherPath, owner, random.nextDouble());
        int status = response.status == 200 && servers.get(server).queueLength() >= situation.maxQueue
                ? 503
                : response.status;
        if (status != 200) {
            simulation.scheduleSeconds(ERROR_SECONDS, () -> reply.respond(status));
            return;
        }
        double workSeconds = situation.workSeconds
                * Math.exp(0.5 * random.nextGaussian())
                * (otherPath ? situation.otherPathFactor : 1);
        servers.get(server).enqueue(response.delaySeconds + workSeconds * response.factor, () -> reply.respond(200));
    }

    private Fault.Response response(int server, boolean otherPath, int owner, double roll) {
        Fault.Response response = new Fault.Response();
        double seconds = simulation.seconds() - faultStart;
        if (seconds >= 0) {
            situation.fault.apply(new Fault.Request(server, seconds, otherPath, owner, roll), response);
        }
        return response;
    }

    /** Returns an idealized strategy that knows the fault and the queue of every server. */
    Strategy oracle() {
        return new Oracle(this::expectedSeconds, random);
    }

    /** Returns the expected latency. An error counts as a timeout, or as 300 ms if the servers queue requests. */
    private double expectedSeconds(ServiceInstance instance, RequestContext request) {
        int server = indexOf(instance);
        Fault.Response response = response(server, OTHER_PATH.equals(request.attribute(RequestContext.PATH)), -1, 0);
        if (response.status != 200) {
            return situation.workers == 0 ? TIMEOUT.toSeconds() : 0.3;
        }
        double requestsPerWorker =
                situation.workers == 0 ? 0 : (double) servers.get(server).load() / situation.workers;
        return response.delaySeconds + (1 + requestsPerWorker) * situation.workSeconds * response.factor;
    }
}
