package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.engine.Transport;
import io.rollcall.benchmarks.simulator.random.InjectedFault.Kind;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Hardware;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Rollout;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;

/** An instance with workers, a queue and faults. It also works on requests whose callers have given up. */
final class FleetServer {
    static final String SERVICE = "service";
    static final int FIRST_PORT = 1000;

    final ServiceInstance instance;
    private final int number;
    private final RandomScenario scenario;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final double gcPhase;
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private int busyWorkers;
    private int servedRequests;

    FleetServer(int number, RandomScenario scenario, Simulation simulation, SplittableRandom random) {
        this.number = number;
        this.scenario = scenario;
        this.simulation = simulation;
        this.random = random;
        this.gcPhase = random.nextDouble() * scenario.hardware().gcInterval();
        this.instance = ServiceInstance.named(SERVICE)
                .id("i" + number)
                .host("127.0.0.1")
                .port(FIRST_PORT + number)
                .build();
    }

    /** Handles a request, and later passes the status to {@code reply} unless the request hangs. */
    void handle(Call call, Transport.Reply reply) {
        double delay =
                (number + call.caller()) % 3 == 0 ? 0 : scenario.hardware().farDelay();
        int status = random.nextDouble() < scenario.requests().errorShare() ? 500 : call.status();
        int immediateStatus = isFull() ? 503 : 200;
        for (InjectedFault fault : scenario.faults()) {
            if (!isAffectedBy(fault) || (!fault.kind().isSlow() && random.nextDouble() >= fault.amount())) {
                continue;
            }
            switch (fault.kind()) {
                case HANGING -> {
                    return;
                }
                case DOWN -> {
                    simulation.schedule(Trial.nanos(0.001), reply::refuseConnection);
                    return;
                }
                case SLOW -> {} // See slowdown().
                case SHARED_SLOW -> delay += fault.amount();
                case LATE_500 -> status = 500;
                default -> immediateStatus = fault.kind().immediateStatus;
            }
        }
        if (immediateStatus != 200) {
            respond(0.001, immediateStatus, reply);
        } else if (call.pollTime() > 0) {
            respond(call.pollTime(), status, reply);
        } else {
            enqueue(call.serviceTime(), delay, status, reply);
        }
    }

    private void enqueue(double serviceTime, double delay, int status, Transport.Reply reply) {
        queue.add(() -> {
            double duration = withGcPauses(serviceTime * slowdown());
            respond(duration + delay, status, reply);
            simulation.schedule(Trial.nanos(duration), () -> {
                servedRequests++;
                busyWorkers--;
                startNext();
            });
        });
        startNext();
    }

    private void startNext() {
        if (busyWorkers < scenario.size().workers() && !queue.isEmpty()) {
            busyWorkers++;
            queue.remove().run();
        }
    }

    private void respond(double delay, int status, Transport.Reply reply) {
        simulation.schedule(Trial.nanos(delay), () -> reply.respond(status));
    }

    boolean acceptsConnections() {
        return scenario.faults().stream().noneMatch(fault -> fault.kind() == Kind.DOWN && isAffectedBy(fault));
    }

    /** Returns the oracle's estimate of a request's latency. A failure costs one second plus 20 service times. */
    double expectedCost() {
        double mean = scenario.size().mean();
        int workers = scenario.size().workers();
        double requestsAhead = Math.max(0, busyWorkers + queue.size() + 1 - workers);
        double cost = withGcPauses(mean * slowdown() * (1 + requestsAhead / workers));
        for (InjectedFault fault : scenario.faults()) {
            if (isAffectedBy(fault) && !fault.kind().isSlow()) {
                cost += fault.amount() * (1 + 20 * mean);
            }
        }
        return isFull() ? cost + 1000 : cost;
    }

    private boolean isFull() {
        int max = scenario.requests().maxQueue();
        return max > 0 && queue.size() >= max;
    }

    private boolean isAffectedBy(InjectedFault fault) {
        return fault.affects(number, scenario.size().instances(), simulation.nanoTime() / 1e9);
    }

    private double slowdown() {
        int initialInstances = scenario.size().instances();
        double slowdown = scenario.hardware().slowdown(number % initialInstances);
        if (number >= initialInstances) {
            Rollout rollout = scenario.rollout();
            slowdown *= 1 + (rollout.coldSlowdown() - 1) * Math.exp(-servedRequests / rollout.coldCalls());
        }
        for (InjectedFault fault : scenario.faults()) {
            if (fault.kind() == Kind.SLOW && isAffectedBy(fault)) {
                return slowdown * fault.amount();
            }
        }
        return slowdown;
    }

    /** Returns how long work takes that starts now. Each interval of the garbage collector starts with its pause. */
    private double withGcPauses(double work) {
        Hardware hardware = scenario.hardware();
        if (hardware.gcInterval() == 0) {
            return work;
        }
        double intervalOffset = (simulation.nanoTime() / 1e9 + gcPhase) % hardware.gcInterval();
        double runningTime = Math.max(0, intervalOffset - hardware.gcPause()) + work;
        double pauses = 1 + Math.floor(runningTime / (hardware.gcInterval() - hardware.gcPause()));
        return runningTime + pauses * hardware.gcPause() - intervalOffset;
    }
}
