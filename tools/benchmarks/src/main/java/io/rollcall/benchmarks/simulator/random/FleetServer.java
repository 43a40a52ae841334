package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.engine.Server;
import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.engine.Transport;
import io.rollcall.benchmarks.simulator.random.InjectedFault.Kind;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Hardware;
import io.rollcall.model.ServiceInstance;
import java.util.SplittableRandom;

/** Applies the hardware and the faults of a random scenario to a {@link Server}. */
final class FleetServer {
    static final String SERVICE = "service";
    static final int FIRST_PORT = 1000;

    final ServiceInstance instance;
    private final int number;
    private final RandomScenario scenario;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Processor processor;
    private final double startSeconds;
    private final Server server;
    private boolean wasCalled;
    private int servedRequests;

    FleetServer(int number, RandomScenario scenario, Simulation simulation, SplittableRandom random) {
        this.number = number;
        this.scenario = scenario;
        this.simulation = simulation;
        this.random = random;
        this.processor = new Processor(simulation, scenario.size().cores());
        this.startSeconds = simulation.seconds();
        this.instance = ServiceInstance.named(SERVICE)
                .id("i" + number)
                .host("127.0.0.1")
                .port(FIRST_PORT + number)
                .build();
        this.server = new Server(simulation, instance, scenario.size().workers(), random);
        scheduleStalls();
        if (scenario.hardware().gcInterval() > 0) {
            simulation.scheduleSeconds(random.nextDouble() * scenario.hardware().gcInterval(), this::collectGarbage);
        }
    }

    private void scheduleStalls() {
        for (InjectedFault fault : scenario.faults()) {
            if (fault.kind() == Kind.STALL
                    && fault.affects(number, scenario.size().instances(), fault.from())) {
                simulation.scheduleSeconds(
                        fault.from() - simulation.seconds(),
                        () -> processor.limitSpeed(fault.amount(), fault.until() - fault.from()));
            }
        }
    }

    private void collectGarbage() {
        Hardware hardware = scenario.hardware();
        processor.limitSpeed(0, hardware.gcPause());
        if (simulation.seconds() < scenario.size().seconds()) {
            simulation.scheduleSeconds(hardware.gcInterval(), this::collectGarbage);
        }
    }

    /** Handles a request, and later passes the status to {@code reply} unless the request hangs. */
    void handle(Call call, Transport.Reply reply) {
        double delay =
                (number + call.caller()) % 3 == 0 ? 0 : scenario.hardware().farDelay();
        int status = call.status();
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
                    simulation.scheduleSeconds(0.001, reply::refuseConnection);
                    return;
                }
                case SLOW, STALL -> {} // See slowdown() and scheduleStalls().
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
        double firstCallPause = scenario.rollout().warmUp().firstCallPause();
        if (isNew() && !wasCalled && firstCallPause > 0) {
            processor.limitSpeed(0, firstCallPause);
        }
        wasCalled = true;
        server.enqueue(releaseWorker -> processor.startJob(serviceTime * slowdown(), () -> {
            servedRequests++;
            respond(delay, status, reply);
            releaseWorker.run();
        }));
    }

    private void respond(double delay, int status, Transport.Reply reply) {
        simulation.scheduleSeconds(delay, () -> reply.respond(status));
    }

    boolean acceptsConnections() {
        return scenario.faults().stream().noneMatch(fault -> fault.kind() == Kind.DOWN && isAffectedBy(fault));
    }

    /**
     * Returns the oracle's estimate of a request's latency. A pause costs one second, and a failure costs one second
     * plus 20 service times.
     */
    double expectedCost() {
        double mean = scenario.size().mean();
        int cores = scenario.size().cores();
        double requestsAhead = Math.max(0, server.load() + 1 - cores);
        double cost = mean * slowdown() * (1 + requestsAhead / cores) + (processor.isPaused() ? 1 : 0);
        for (InjectedFault fault : scenario.faults()) {
            if (isAffectedBy(fault) && !fault.kind().isSlow()) {
                cost += fault.amount() * (1 + 20 * mean);
            }
        }
        return isFull() ? cost + 1000 : cost;
    }

    private boolean isFull() {
        int max = scenario.requests().maxQueue();
        return max > 0 && server.queueLength() >= max;
    }

    private boolean isAffectedBy(InjectedFault fault) {
        return fault.affects(number, scenario.size().instances(), simulation.seconds());
    }

    private double slowdown() {
        double slowdown = scenario.hardware().slowdown(number % scenario.size().instances());
        if (isNew()) {
            slowdown *= scenario.rollout().warmUp().slowdownAfter(servedRequests, simulation.seconds() - startSeconds);
        }
        for (InjectedFault fault : scenario.faults()) {
            if (fault.kind() == Kind.SLOW && isAffectedBy(fault)) {
                return slowdown * fault.amount();
            }
        }
        return slowdown;
    }

    private boolean isNew() {
        return number >= scenario.size().instances();
    }
}
