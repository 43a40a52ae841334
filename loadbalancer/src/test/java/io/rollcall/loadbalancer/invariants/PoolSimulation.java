package io.rollcall.loadbalancer.invariants;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.invariants.PoolSetup.Pool;
import io.rollcall.loadbalancer.invariants.PoolSetup.WarmUp;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.EventQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Runs the pools of a {@link PoolSetup} on virtual time. A server has workers and a queue, and a call has one attempt.
 * A pool's requests, and the random numbers for their picks, are the same whether it runs alone or with other pools.
 */
final class PoolSimulation {
    private static final int WORKERS = 4;
    private static final double TIMEOUT_SECONDS = 1;
    private static final double FIRST_CHANGE_SECONDS = 20;
    private static final double TOTAL_SECONDS = 120;
    /** Keeps a run short. Large, fast pools therefore stay below their nominal load. */
    private static final double MAX_CALLS_PER_SECOND = 400;

    /** The calls for one pool since the first change. */
    record Result(double p99Seconds, long timeouts, int calls) {}

    private final EventQueue events = new EventQueue();
    private final List<LoadBalancer> callers = new ArrayList<>();
    private final Map<String, Server> servers = new LinkedHashMap<>();
    private final Map<Pool, DoubleStream.Builder> latencies = new HashMap<>();
    private SplittableRandom pickRandom = new SplittableRandom(0);

    static PoolSimulation runTogether(PoolSetup setup) {
        return new PoolSimulation(setup, setup.policy(), setup.pools()).run();
    }

    static PoolSimulation runAlone(PoolSetup setup, Pool pool) {
        ServicePolicy policy =
                ServicePolicy.builder().strategy(setup.strategy()).build();
        return new PoolSimulation(setup, policy, List.of(pool)).run();
    }

    private PoolSimulation(PoolSetup setup, ServicePolicy policy, List<Pool> pools) {
        for (int i = 0; i < setup.callers(); i++) {
            callers.add(LoadBalancer.builder(Fleet.SERVICE)
                    .policy(policy)
                    .clock(events.clock())
                    .randomness(() -> pickRandom.nextLong())
                    .warningLog(line -> {})
                    .build());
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
        while (events.now() < TOTAL_SECONDS) {
            events.advanceTime(0.25);
            callers.forEach(LoadBalancer::tick);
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
    private RequestContext findRequestFor(Pool pool) {
        return Stream.iterate(pool.name(), value -> value + "x")
                .limit(1000)
                .map(value -> RequestContext.of(PoolSetup.HEADER, value))
                .filter(request -> pool.subset().contains(callers.get(0).choose(request)))
                .findFirst()
                .orElseThrow();
    }

    private void scheduleChanges(Pool pool) {
        for (int i = 0; i < pool.size(); i++) {
            int step = i;
            events.schedule(FIRST_CHANGE_SECONDS + step * pool.stepSeconds(), () -> {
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
                events.schedule(pool.stepSeconds(), () -> {
                    servers.remove(pool.name() + step);
                    updateCallers();
                });
            }
            case SLOW_INSTANCE -> servers.get(pool.name() + 0).slowdown = 5;
        }
    }

    private void startServer(Pool pool, int number) {
        Server server = new Server(pool, number);
        servers.put(server.instance.id(), server);
    }

    private void updateCallers() {
        List<ServiceInstance> instances =
                servers.values().stream().map(server -> server.instance).toList();
        callers.forEach(caller -> caller.update(instances));
    }

    private void scheduleCall(Pool pool, RequestContext request, SplittableRandom random) {
        double callsPerSecond =
                Math.min(MAX_CALLS_PER_SECOND, pool.load() * pool.size() * WORKERS * 1000 / pool.millis());
        events.schedule(random.nextExponential() / callsPerSecond, () -> {
            pickRandom = random.split();
            Selection selection = callers.get(random.nextInt(callers.size())).select(request);
            double seconds = servers.get(selection.instance().id()).serve(random.nextDouble(0.7, 1.3));
            if (events.now() >= FIRST_CHANGE_SECONDS) {
                latencies.get(pool).add(seconds);
            }
            events.schedule(
                    seconds, () -> selection.complete(seconds < TIMEOUT_SECONDS ? Outcome.SUCCESS : Outcome.TIMEOUT));
            scheduleCall(pool, request, random);
        });
    }

    private final class Server {
        private final ServiceInstance instance;
        private final double warmSeconds;
        private final WarmUp warmUp;
        private final double startTime = events.now();
        private final PriorityQueue<Double> workerFreeTimes = new PriorityQueue<>(Collections.nCopies(WORKERS, 0.0));
        private double slowdown = 1;
        private int servedCalls;

        Server(Pool pool, int number) {
            this.instance = Fleet.instance(pool.name() + number)
                    .metadata(PoolSetup.KEY, pool.name())
                    .build();
            this.warmSeconds = pool.millis() / 1000.0;
            this.warmUp = number < pool.size() ? WarmUp.NONE : pool.warmUp();
        }

        /** Returns how long the caller waits. The server drops a queued request whose caller has given up. */
        double serve(double relativeCost) {
            double now = events.now();
            if (workerFreeTimes.element() >= now + TIMEOUT_SECONDS) {
                return TIMEOUT_SECONDS;
            }
            double coldness = switch (warmUp) {
                case NONE -> 0;
                case BY_TIME -> Math.exp((startTime - now) / 20);
                case BY_CALLS -> Math.exp(-servedCalls / 500.0);
            };
            double workSeconds = relativeCost * warmSeconds * slowdown * (1 + 2 * coldness);
            double endTime = Math.max(now, workerFreeTimes.remove()) + workSeconds;
            workerFreeTimes.add(endTime);
            servedCalls++;
            return Math.min(TIMEOUT_SECONDS, endTime - now);
        }
    }
}
