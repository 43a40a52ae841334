package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.engine.Caller;
import io.rollcall.benchmarks.simulator.engine.Oracle;
import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.engine.Transport;
import io.rollcall.benchmarks.simulator.random.RandomScenario.BatchJob;
import io.rollcall.benchmarks.simulator.random.RandomScenario.FleetChange;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Size;
import io.rollcall.benchmarks.simulator.random.RandomScenario.TimeLimit;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Timer;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Work;
import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.DoubleStream;

/**
 * One run of a scenario with one contender. For a given seed, all contenders get the same calls at the same times.
 * Times are in seconds. This class is not thread-safe.
 */
final class Trial {
    /** The first part of a scenario is not measured. No fault starts during that part. */
    static final double WARM_UP_SHARE = 0.2;
    /** A call that is still waiting this long after the end of the scenario counts as failed. */
    private static final double GRACE_SECONDS = 200;

    private static final CallRequest GET = CallRequest.http("GET", "/orders/7");
    private static final CallRequest POST = CallRequest.http("POST", "/orders/7");

    private final RandomScenario scenario;
    private final Size size;
    private final Contender contender;
    private final Simulation simulation;
    private final SplittableRandom arrivalRandom;
    private final SplittableRandom fleetRandom;
    private final List<FleetServer> servers = new ArrayList<>();
    private final List<FleetServer> registeredServers = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
    private final Map<Caller, List<Selection>> streams = new HashMap<>();
    private final DoubleStream.Builder latencies = DoubleStream.builder();
    private final DoubleStream.Builder failureLatencies = DoubleStream.builder();
    private int calls;
    private int successes;

    private Trial(RandomScenario scenario, Contender contender, long seed) {
        this.scenario = scenario;
        this.size = scenario.size();
        this.contender = contender;
        this.simulation = new Simulation(seed);
        this.arrivalRandom = simulation.random();
        this.fleetRandom = simulation.random();
    }

    static Measurement simulate(RandomScenario scenario, Contender contender, long seed) {
        return new Trial(scenario, contender, seed).run();
    }

    private static long nanos(double seconds) {
        return (long) (seconds * 1e9);
    }

    private Measurement run() {
        startServers(size.instances());
        for (int i = 0; i < size.callers(); i++) {
            startCaller();
        }
        for (FleetChange change : scenario.rollout().changes()) {
            simulation.scheduleSeconds(change.time(), () -> changeFleet(change));
        }
        scheduleBatches(scenario.requests().batchJob());
        onArrival();
        simulation.run();
        return Measurement.of(calls, calls - successes, latencies.build(), failureLatencies.build());
    }

    private void startServers(int count) {
        for (int i = 0; i < count; i++) {
            FleetServer server = new FleetServer(servers.size(), scenario, simulation, simulation.random());
            servers.add(server);
            registeredServers.add(server);
        }
    }

    private void startCaller() {
        LoadBalancer.Builder balancer = LoadBalancer.builder(FleetServer.SERVICE)
                .policy(createPolicy())
                .probe(instance ->
                        CompletableFuture.completedFuture(serverOf(instance).acceptsConnections()));
        Caller caller = new Caller(simulation, balancer);
        callers.add(caller);
        updateInstances(caller);
        for (int i = 0; i < scenario.requests().streams(); i++) {
            simulation.scheduleSeconds(
                    fleetRandom.nextDouble() * size.seconds() * WARM_UP_SHARE / 2, () -> openStream(caller));
        }
        simulation.scheduleSeconds(fleetRandom.nextDouble() / 4, () -> tick(caller));
    }

    private ServicePolicy createPolicy() {
        ServicePolicy.Builder policy = ServicePolicy.builder();
        SplittableRandom random = simulation.random();
        if (contender != Contender.DEFAULT) {
            Strategy strategy = contender == Contender.ORACLE
                    ? new Oracle((instance, context) -> serverOf(instance).expectedCost(), random)
                    : new PlainStrategy(contender, random);
            policy.strategy(strategy)
                    .outlierDetection(OutlierDetection.disabled())
                    .slowStart(SlowStart.disabled())
                    .retry(retry -> retry.attempts(1));
        }
        TimeLimit limit = scenario.limit();
        if (limit.isEnforcedBy(Timer.ATTEMPT_TIMEOUT)) {
            policy.attemptTimeout(Duration.ofNanos(nanos(limit.seconds())));
        }
        if (limit.hedgeDelay() > 0) {
            policy.hedging(Hedging.after(Duration.ofNanos(nanos(limit.hedgeDelay()))));
        }
        return policy.build();
    }

    private FleetServer serverOf(ServiceInstance instance) {
        return servers.get(instance.port() - FleetServer.FIRST_PORT);
    }

    private void tick(Caller caller) {
        caller.balancer().tick();
        // With many idle callers, four ticks per second would take most of the simulation's CPU time.
        // The other contenders need ticks only for the suppression of hedges.
        boolean isExpensive = size.rate() < 0.5 && size.seconds() * size.callers() * (size.instances() + 10) > 60_000;
        if (simulation.seconds() < size.seconds() + 10) {
            simulation.scheduleSeconds(isExpensive || contender != Contender.DEFAULT ? 1 : 0.25, () -> tick(caller));
        }
    }

    private void scheduleBatches(BatchJob job) {
        double firstStart = WARM_UP_SHARE * size.seconds() + job.interval();
        for (double start = firstStart; job.calls() > 0 && start < size.seconds(); start += job.interval()) {
            for (int i = 0; i < job.calls(); i++) {
                simulation.scheduleSeconds(start + job.seconds() * i / job.calls(), () -> startCall(0));
            }
        }
    }

    private void changeFleet(FleetChange change) {
        startServers(change.addedCount());
        registeredServers.subList(0, change.removedCount()).clear();
        for (Caller caller : callers) {
            simulation.scheduleSeconds(
                    fleetRandom.nextDouble() * scenario.rollout().discoveryLag(), () -> updateInstances(caller));
        }
    }

    private void updateInstances(Caller caller) {
        caller.balancer()
                .update(registeredServers.stream()
                        .map(server -> server.instance)
                        .toList());
        for (Selection stream : List.copyOf(streamsOf(caller))) {
            if (!registeredServers.contains(serverOf(stream.instance()))) {
                streamsOf(caller).remove(stream);
                stream.succeeded();
                simulation.scheduleSeconds(fleetRandom.nextDouble(), () -> openStream(caller));
            }
        }
    }

    private void openStream(Caller caller) {
        Selection stream = caller.balancer().select(GET.context());
        streamsOf(caller).add(stream);
        simulation.scheduleSeconds(size.mean(), () -> stream.responded(Outcome.SUCCESS));
    }

    private List<Selection> streamsOf(Caller caller) {
        return streams.computeIfAbsent(caller, key -> new ArrayList<>());
    }

    private void onArrival() {
        if (simulation.seconds() >= size.seconds()) {
            return;
        }
        int caller = arrivalRandom.nextInt(callers.size());
        int burst = scenario.requests().burst();
        for (int i = 0; i < burst; i++) {
            startCall(caller);
        }
        double rate = size.rate() * size.callers() * scenario.rollout().ramp().factorAt(simulation.seconds());
        simulation.scheduleSeconds(arrivalRandom.nextExponential() * burst / rate, this::onArrival);
    }

    private void startCall(int caller) {
        TimeLimit limit = scenario.limit();
        Call call = drawCall(caller);
        double start = simulation.seconds();
        boolean isAbandoned = call.pollTime() > 0 && arrivalRandom.nextDouble() < limit.abandonedShare();
        boolean isMeasured = !isAbandoned && start >= WARM_UP_SHARE * size.seconds();
        calls += isMeasured ? 1 : 0;
        CallRequest request = arrivalRandom.nextDouble() < scenario.requests().idempotentShare() ? GET : POST;
        Transport transport = (instance, reply) -> sendAttempt(call, instance, reply);
        Future<?> future = callers.get(caller).call(request, transport, status -> {
            if (isMeasured) {
                recordResult(call, status, simulation.seconds() - start);
            }
        });
        if (isAbandoned) {
            simulation.scheduleSeconds(call.pollTime() * arrivalRandom.nextDouble(), () -> future.cancel(true));
        }
        if (limit.isEnforcedBy(Timer.CANCELLATION)) {
            simulation.scheduleSeconds(limit.seconds(), () -> future.cancel(true));
        }
    }

    private void sendAttempt(Call call, ServiceInstance instance, Transport.Reply reply) {
        serverOf(instance).handle(call, reply);
        if (scenario.limit().isEnforcedBy(Timer.READ_TIMEOUT)) {
            simulation.scheduleSeconds(scenario.limit().seconds(), reply::timeOut);
        }
    }

    private void recordResult(Call call, OptionalInt status, double latency) {
        boolean succeeded =
                status.equals(OptionalInt.of(call.status())) && simulation.seconds() < size.seconds() + GRACE_SECONDS;
        successes += succeeded ? 1 : 0;
        if (call.pollTime() == 0) {
            (succeeded ? latencies : failureLatencies).add(latency);
        }
    }

    private Call drawCall(int caller) {
        Work work = scenario.work();
        // A missing resource gets 410, which distinguishes the correct response from a faulty instance's 404.
        int status = arrivalRandom.nextDouble() < scenario.requests().notFoundShare() ? 410 : 200;
        if (arrivalRandom.nextDouble() < scenario.requests().errorShare()) {
            status = 500;
        }
        double serviceTime = work.draw(size.mean(), arrivalRandom);
        boolean isPoll = arrivalRandom.nextDouble() < work.pollShare();
        double pollTime = isPoll ? work.pollTime() * Math.min(1, 2 * arrivalRandom.nextDouble()) : 0;
        return new Call(caller, status, serviceTime, pollTime);
    }
}
