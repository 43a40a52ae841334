package io.rollcall.benchmarks.simulator.invariants;

import io.rollcall.benchmarks.simulator.engine.Caller;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Server;
import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.engine.Transport;
import io.rollcall.benchmarks.simulator.invariants.PoolSetup.Pool;
import io.rollcall.benchmarks.simulator.invariants.PoolSetup.WarmUp;
import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Runs the pools of a {@link PoolSetup} on virtual time. A call has one attempt. A pool's requests, and the random
 * numbers for their picks, are the same whether it runs alone or with other pools.
 */
final class PoolSimulation {
    private static final int WORKERS = 4;
    private static final int TIMEOUT_SECONDS = 1;
    private static final double FIRST_CHANGE_SECONDS = 20;
    private static final double TOTAL_SECONDS = 120;
    /** Keeps a run short. Large, fast pools therefore stay below their nominal load. */
    private static final double MAX_CALLS_PER_SECOND = 400;

    /** The calls for one pool since the first change. */
    record Result(double p99Seconds, long timeouts, int calls) {}

    private final Simulation simulation = new Simulation(0);
    private final List<Caller> callers = new ArrayList<>();
    private final Map<String, Member> servers = new LinkedHashMap<>();
    private final Map<Pool, DoubleStream.Builder> latencies = new HashMap<>();
    private SplittableRandom pickRandom = new SplittableRandom(0);

    static PoolSimulation runTogether(PoolSetup setup) {
        return new PoolSimulation(setup, setup.policy(), setup.pools()).run();
    }

    static PoolSimulation runAlone(PoolSetup setup, Pool pool) {
        ServicePolicy.Builder policy = Cluster.policy(setup.strategy());
        return new PoolSimulation(setup, policy, List.of(pool)).run();
    }

    private PoolSimulation(PoolSetup setup, ServicePolicy.Builder policy, List<Pool> pools) {
        policy.timeout(Duration.ofSeconds(TIMEOUT_SECONDS)).retry(retry -> retry.attempts(1));
        for (int i = 0; i < setup.callers(); i++) {
            LoadBalancer.Builder balancer = LoadBalancer.builder("service").policy(policy.build());
            callers.add(new Caller(simulation, balancer.warningLog(line -> {}), () -> pickRandom.nextLong()));
        }
        for (Pool pool : pools) {
            for (int number = 0; number < pool.size(); number++) {
                startServer(pool, number);
            }
            scheduleChanges(pool);
        }
        updateCallers();
        for (Pool pool : pools) {
            if (setup.calledPools().contains(pool)) {
                latencies.put(pool, DoubleStream.builder());
                scheduleCall(
                        pool,
                        findRequestFor(pool),
                        new SplittableRandom(setup.seed() * 1000 + pool.name().hashCode()));
            }
        }
    }

    private PoolSimulation run() {
        while (simulation.seconds() < TOTAL_SECONDS) {
            simulation.runFor(Duration.ofMillis(250));
            callers.forEach(caller -> caller.balancer().tick());
        }
        return this;
    }

    Result resultOf(Pool pool) {
        double[] seconds = latencies.get(pool).build().sorted().toArray();
        long timeouts = DoubleStream.of(seconds)
                .filter(latency -> latency >= TIMEOUT_SECONDS)
                .count();
        return new Result(seconds[seconds.length * 99 / 100], timeouts, seconds.length);
    }

    /** A sticky split hashes the header, so the pool's name may lead to another pool. */
    private CallRequest findRequestFor(Pool pool) {
        return Stream.iterate(pool.name(), value -> value + "x")
                .limit(1000)
                .map(value -> CallRequest.idempotent("read").and(PoolSetup.HEADER, value))
                .filter(request ->
                        pool.subset().contains(callers.get(0).balancer().choose(request.context())))
                .findFirst()
                .orElseThrow();
    }

    private void scheduleChanges(Pool pool) {
        for (int i = 0; i < pool.size(); i++) {
            int step = i;
            simulation.scheduleSeconds(FIRST_CHANGE_SECONDS + step * pool.stepSeconds(), () -> {
                applyChange(pool, step);
                updateCallers();
            });
        }
    }

    private void applyChange(Pool pool, int step) {
        switch (pool.change()) {
            case NONE -> {}
            case SCALE_UP -> startServer(pool, pool.size() + step);
            case ROLLING_UPDATE -> {
                startServer(pool, pool.size() + step);
                servers.remove(pool.name() + step);
            }
            case SURGE_UPDATE -> {
                startServer(pool, pool.size() + step);
                simulation.scheduleSeconds(pool.stepSeconds(), () -> {
                    servers.remove(pool.name() + step);
                    updateCallers();
                });
            }
            case SLOW_INSTANCE -> servers.get(pool.name() + 0).slowdown = 5;
        }
    }

    private void startServer(Pool pool, int number) {
        servers.put(pool.name() + number, new Member(pool, number));
    }

    private void updateCallers() {
        List<ServiceInstance> instances = servers.values().stream()
                .map(member -> member.server.instance())
                .toList();
        callers.forEach(caller -> caller.balancer().update(instances));
    }

    private void scheduleCall(Pool pool, CallRequest request, SplittableRandom random) {
        double callsPerSecond =
                Math.min(MAX_CALLS_PER_SECOND, pool.load() * pool.size() * WORKERS * 1000 / pool.millis());
        simulation.scheduleSeconds(random.nextExponential() / callsPerSecond, () -> {
            pickRandom = random.split();
            Caller caller = callers.get(random.nextInt(callers.size()));
            double cost = random.nextDouble(0.7, 1.3);
            long startNanos = simulation.nanoTime();
            caller.call(request, (instance, reply) -> servers.get(instance.id()).serve(cost, reply), status -> {
                if (startNanos / 1e9 >= FIRST_CHANGE_SECONDS) {
                    latencies.get(pool).add((simulation.nanoTime() - startNanos) / 1e9);
                }
            });
            scheduleCall(pool, request, random);
        });
    }

    /** Decides how long the requests of a server take. */
    private final class Member {
        private final Server server;
        private final double warmSeconds;
        private final WarmUp warmUp;
        private final double startTime = simulation.seconds();
        private double slowdown = 1;
        private int servedCalls;

        Member(Pool pool, int number) {
            ServiceInstance instance = ServiceInstance.named("service")
                    .id(pool.name() + number)
                    .host(pool.name())
                    .port(1 + number)
                    .metadata(PoolSetup.KEY, pool.name())
                    .build();
            this.server = new Server(simulation, instance, WORKERS, simulation.random());
            this.warmSeconds = pool.millis() / 1000.0;
            this.warmUp = number < pool.size() ? WarmUp.NONE : pool.warmUp();
        }

        void serve(double relativeCost, Transport.Reply reply) {
            double coldness = switch (warmUp) {
                case NONE -> 0;
                case BY_TIME -> Math.exp((startTime - simulation.seconds()) / 20);
                case BY_CALLS -> Math.exp(-servedCalls / 500.0);
            };
            servedCalls++;
            server.enqueue(relativeCost * warmSeconds * slowdown * (1 + 2 * coldness), () -> reply.respond(200));
        }
    }
}
