package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.engine.Caller;
import io.rollcall.benchmarks.simulator.engine.Oracle;
import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.engine.Transport;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Rollout;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Size;
import io.rollcall.benchmarks.simulator.random.RandomScenario.TimeLimit;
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
    private static final double WARM_UP_SHARE = 0.2;
    /** A call that is still waiting this long after the end of the scenario counts as failed. */
    private static final double GRACE_SECONDS = 200;

    private final RandomScenario scenario;
    private final Size size;
    private final Contender contender;
    private final Simulation simulation;
    private final SplittableRandom arrivals;
    private final SplittableRandom fleetRandom;
    private final CallRequest request;
    private final List<FleetServer> servers = new ArrayList<>();
    private final List<FleetServer> registered = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
    private final Map<Caller, List<Selection>> streams = new HashMap<>();
    private final DoubleStream.Builder latencies = DoubleStream.builder();
    private int calls;
    private int served;

    private Trial(RandomScenario scenario, Contender contender, long seed) {
        this.scenario = scenario;
        this.size = scenario.size();
        this.contender = contender;
        this.simulation = new Simulation(seed);
        this.arrivals = simulation.random();
        this.fleetRandom = simulation.random();
        this.request = CallRequest.http(scenario.requests().idempotent() ? "GET" : "POST", "/orders/7");
    }

    static Measurement play(RandomScenario scenario, Contender contender, long seed) {
        return new Trial(scenario, contender, seed).run();
    }

    static long nanos(double seconds) {
        return (long) (seconds * 1e9);
    }

    private Measurement run() {
        startServers(size.instances());
        for (int i = 0; i < size.callers(); i++) {
            startCaller();
        }
        scheduleRollout();
        arrive();
        simulation.run();
        return Measurement.of(calls, served, latencies.build().sorted().toArray());
    }

    private void startServers(int count) {
        for (int i = 0; i < count; i++) {
            FleetServer server = new FleetServer(servers.size(), scenario, simulation, simulation.random());
            servers.add(server);
            registered.add(server);
        }
    }

    private void startCaller() {
        LoadBalancer.Builder balancer = LoadBalancer.builder(FleetServer.SERVICE)
                .policy(createPolicy())
                .probe(instance ->
                        CompletableFuture.completedFuture(serverOf(instance).acceptsConnections()));
        Caller caller = new Caller(simulation, balancer);
        callers.add(caller);
        discover(caller);
        for (int i = 0; i < scenario.requests().streams(); i++) {
            after(fleetRandom.nextDouble() * size.seconds() * WARM_UP_SHARE / 2, () -> openStream(caller));
        }
        after(fleetRandom.nextDouble() / 4, () -> tick(caller));
    }

    private ServicePolicy createPolicy() {
        ServicePolicy.Builder policy = ServicePolicy.builder();
        SplittableRandom random = simulation.random();
        if (contender != Contender.DEFAULT) {
            Strategy strategy = contender == Contender.ORACLE
                    ? new Oracle((instance, any) -> serverOf(instance).expectedCost(), random)
                    : new PlainStrategy(contender, random);
            policy.strategy(strategy)
                    .outlierDetection(OutlierDetection.disabled())
                    .slowStart(SlowStart.disabled());
        }
        TimeLimit limit = scenario.limit();
        if (limit.seconds() > 0 && !limit.cancels()) {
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
        // The other contenders need ticks only for retry suppression.
        boolean isExpensive = size.rate() < 0.5 && size.seconds() * size.callers() * (size.instances() + 10) > 60_000;
        if (now() < size.seconds() + 10) {
            after(isExpensive || contender != Contender.DEFAULT ? 1 : 0.25, () -> tick(caller));
        }
    }

    /** A deployment replaces 25% of the instances at a time, as Kubernetes does. */
    private void scheduleRollout() {
        Rollout rollout = scenario.rollout();
        int batch = Math.max(1, size.instances() / 4);
        for (int i = 0; rollout.deployInterval() > 0 && i * batch < size.instances(); i++) {
            List<FleetServer> old =
                    List.copyOf(servers.subList(i * batch, Math.min(size.instances(), (i + 1) * batch)));
            after(size.seconds() / 4 + i * rollout.deployInterval(), () -> replace(old, old.size()));
        }
        if (rollout.growth() > 0) {
            after(scaleUpTime(), () -> replace(List.of(), (int) Math.ceil(size.instances() * rollout.growth())));
        }
    }

    private double scaleUpTime() {
        return 0.3 * size.seconds();
    }

    /** Changes the fleet. Each caller learns of the change within a second. */
    private void replace(List<FleetServer> old, int started) {
        startServers(started);
        registered.removeAll(old);
        for (Caller caller : callers) {
            after(fleetRandom.nextDouble(), () -> discover(caller));
        }
    }

    private void discover(Caller caller) {
        caller.balancer()
                .update(registered.stream().map(server -> server.instance).toList());
        for (Selection stream : List.copyOf(streamsOf(caller))) {
            if (!registered.contains(serverOf(stream.instance()))) {
                streamsOf(caller).remove(stream);
                stream.succeeded();
                after(fleetRandom.nextDouble(), () -> openStream(caller));
            }
        }
    }

    private void openStream(Caller caller) {
        Selection stream = caller.balancer().select(request.context());
        streamsOf(caller).add(stream);
        after(size.mean(), () -> stream.responded(Outcome.SUCCESS));
    }

    private List<Selection> streamsOf(Caller caller) {
        return streams.computeIfAbsent(caller, key -> new ArrayList<>());
    }

    private void arrive() {
        if (now() >= size.seconds()) {
            return;
        }
        int caller = arrivals.nextInt(callers.size());
        int burst = scenario.requests().burst();
        for (int i = 0; i < burst; i++) {
            call(caller);
        }
        // After autoscaling, the load per instance returns to its earlier level within a minute.
        double growth = scenario.rollout().growth() * Math.max(0, Math.min(1, (now() - scaleUpTime()) / 60));
        after(arrivals.nextExponential() * burst / (size.rate() * size.callers() * (1 + growth)), this::arrive);
    }

    private void call(int caller) {
        TimeLimit limit = scenario.limit();
        Call call = drawCall(caller);
        double start = now();
        boolean isAbandoned = call.pollTime() > 0 && arrivals.nextDouble() < limit.abandonedShare();
        boolean isMeasured = !isAbandoned && start >= WARM_UP_SHARE * size.seconds();
        calls += isMeasured ? 1 : 0;
        Transport transport = (instance, reply) -> serverOf(instance).handle(call, reply);
        Future<?> pending = callers.get(caller).call(request, transport, status -> {
            if (isMeasured && status.equals(OptionalInt.of(call.status())) && now() < size.seconds() + GRACE_SECONDS) {
                served++;
                if (call.pollTime() == 0) {
                    latencies.add(now() - start);
                }
            }
        });
        if (isAbandoned) {
            after(call.pollTime() * arrivals.nextDouble(), () -> pending.cancel(true));
        }
        if (limit.cancels()) {
            after(limit.seconds(), () -> pending.cancel(true));
        }
    }

    private Call drawCall(int caller) {
        Work work = scenario.work();
        // A missing resource gets 410, which distinguishes the correct response from a faulty instance's 404.
        int status = arrivals.nextDouble() < scenario.requests().notFoundShare() ? 410 : 200;
        double serviceTime = work.draw(size.mean(), arrivals);
        boolean isPoll = arrivals.nextDouble() < work.pollShare();
        double pollTime = isPoll ? work.pollTime() * Math.min(1, 2 * arrivals.nextDouble()) : 0;
        return new Call(caller, status, serviceTime, pollTime);
    }

    private double now() {
        return simulation.nanoTime() / 1e9;
    }

    private void after(double seconds, Runnable action) {
        simulation.after(nanos(seconds), action);
    }
}
