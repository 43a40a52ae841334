package io.rollcall.benchmarks.simulator.matrix;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** The simulated servers for one row of the fault matrix. Only the simulation thread may use this class. */
final class FaultyFleet {
    /** The status code that represents a timeout. */
    static final int TIMED_OUT = 0;

    static final String OTHER_PATH = "/reports/7";
    private static final double TIMEOUT_SECONDS = 10;
    private static final double ERROR_SECONDS = 0.002;

    private final Situation situation;
    private final Simulation simulation;
    private final double faultStart;
    private final SplittableRandom random;
    private final int[] generations;
    /** The number of requests that are queued or in progress at each server. */
    private final int[] open;

    private final List<Queue<Runnable>> queues = new ArrayList<>();

    FaultyFleet(Situation situation, Simulation simulation, double faultStart) {
        this.situation = situation;
        this.simulation = simulation;
        this.faultStart = faultStart;
        this.random = simulation.random();
        this.generations = new int[situation.servers];
        this.open = new int[situation.servers];
        IntStream.range(0, situation.servers).forEach(server -> queues.add(new ArrayDeque<>()));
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

    /**
     * Handles a request, and passes its status to {@code caller} exactly once. The server continues to process a
     * request that has timed out.
     */
    void handle(int server, boolean otherPath, int owner, IntConsumer caller) {
        Fault.Response response = response(server, otherPath, owner, random.nextDouble());
        int status = response.status == 200 && queues.get(server).size() >= situation.maxQueue ? 503 : response.status;
        if (status != 200) {
            after(ERROR_SECONDS, () -> caller.accept(status));
            return;
        }
        boolean[] ended = {false};
        IntConsumer once = result -> {
            if (!ended[0]) {
                ended[0] = true;
                caller.accept(result);
            }
        };
        double work =
                situation.workSeconds * Math.exp(0.5 * random.nextGaussian()) * (otherPath ? situation.otherFactor : 1);
        Runnable job = () -> after(response.delaySeconds + work * response.factor, () -> {
            open[server]--;
            Runnable next = queues.get(server).poll();
            if (next != null) {
                next.run();
            }
            once.accept(200);
        });
        after(TIMEOUT_SECONDS, () -> once.accept(TIMED_OUT));
        if (++open[server] <= situation.workers || situation.workers == 0) {
            job.run();
        } else {
            queues.get(server).add(job);
        }
    }

    private Fault.Response response(int server, boolean otherPath, int owner, double dice) {
        Fault.Response response = new Fault.Response();
        double seconds = simulation.nanoTime() / 1e9 - faultStart;
        if (seconds >= 0) {
            situation.fault.apply(new Fault.Request(server, seconds, otherPath, owner, dice), response);
        }
        return response;
    }

    void after(double seconds, Runnable action) {
        simulation.after((long) (seconds * 1e9), action);
    }

    /** Returns an idealized strategy that knows the fault and the queue of every server. */
    Strategy oracle() {
        return new Strategy() {
            @Override
            public String name() {
                return Cluster.ORACLE;
            }

            @Override
            public Picker compile(Candidates candidates) {
                return request -> best(candidates.list(), OTHER_PATH.equals(request.attribute(RequestContext.PATH)));
            }
        };
    }

    /**
     * Returns the server that would respond first. If the servers queue requests, an error response is treated like a
     * response that takes 300 ms.
     */
    private Candidate best(List<Candidate> candidates, boolean otherPath) {
        int start = random.nextInt(candidates.size());
        Candidate best = candidates.get(start);
        double lowest = Double.MAX_VALUE;
        for (int i = 0; i < candidates.size(); i++) {
            Candidate candidate = candidates.get((start + i) % candidates.size());
            int server = indexOf(candidate.instance());
            Fault.Response response = response(server, otherPath, -1, 0);
            double queued = situation.workers == 0 ? 0 : (double) open[server] / situation.workers;
            double cost = response.status == 200
                    ? response.delaySeconds + (1 + queued) * situation.workSeconds * response.factor
                    : situation.workers == 0 ? TIMEOUT_SECONDS : 0.3;
            if (cost < lowest) {
                lowest = cost;
                best = candidate;
            }
        }
        return best;
    }
}
