package io.rollcall.benchmarks.simulator.matrix;

import io.rollcall.benchmarks.simulator.engine.Caller;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.engine.Transport;
import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Runs one row of the fault matrix. This class is not thread-safe. */
final class Play {
    private static final double TICK_SECONDS = 0.25;
    private static final int CHART_SECONDS = 60;

    private final Situation situation;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final double faultStart;
    private final FaultyFleet fleet;
    private final List<Caller> callers = new ArrayList<>();
    private final int[] owners;
    private final DoubleStream.Builder successLatencies = DoubleStream.builder();
    private final int[] callsBySecond = new int[CHART_SECONDS];
    private final int[] failuresBySecond = new int[CHART_SECONDS];
    private final double[] latenciesMillis;
    private int calls;
    private int attempts;
    private int shareAttempts;

    /** Runs {@code situation} to completion. */
    Play(Situation situation, String strategy, long seed) {
        this.situation = situation;
        this.simulation = new Simulation(seed);
        this.random = simulation.random();
        this.faultStart = situation.rate > 5 && (situation.workers > 0 || situation.rate > 30) ? 10 : 60;
        this.fleet = new FaultyFleet(situation, simulation, faultStart);
        for (int caller = 0; caller < situation.callers; caller++) {
            addCaller(strategy, caller);
        }
        this.owners = IntStream.range(0, situation.keys)
                .map(key -> FaultyFleet.indexOf(callers.get(0).balancer().choose(RequestContext.keyed("k" + key))))
                .toArray();
        for (int i = 0; i < situation.restarts; i++) {
            int server = i;
            simulation.scheduleSeconds(faultStart + 60 * server, () -> {
                fleet.restart(server);
                callers.forEach(caller -> caller.balancer().update(fleet.instances()));
            });
        }
        for (int burst = 0; situation.bursts && burst < situation.endSeconds / 10; burst++) {
            for (int i = 0; i < 20; i++) {
                simulation.scheduleSeconds(faultStart + 10 * burst + 0.01 * i, () -> new Call(0, true).start());
            }
        }
        simulation.run();
        this.latenciesMillis = successLatencies.build().sorted().toArray();
    }

    private void addCaller(String strategy, int caller) {
        ServicePolicy.Builder policy = ServicePolicy.builder().attemptTimeout(FaultyFleet.TIMEOUT);
        switch (strategy) {
            case Cluster.ORACLE -> policy.strategy(fleet.oracle()).outlierDetection(OutlierDetection.disabled());
            case FaultMatrix.WITHOUT_SCORES -> policy.outlierDetection(OutlierDetection.disabled());
            default -> policy.strategy(Objects.requireNonNullElse(situation.strategy, strategy));
        }
        if (situation.policy != null) {
            situation.policy.accept(policy, caller);
        }
        callers.add(new Caller(simulation, LoadBalancer.builder("service").policy(policy.build())));
        LoadBalancer balancer = callers.get(caller).balancer();
        balancer.update(fleet.instances());
        simulation.scheduleSeconds(random.nextDouble() * TICK_SECONDS, () -> tick(balancer));
        simulation.scheduleSeconds(random.nextDouble() / situation.rate, () -> onArrival(caller));
        for (int i = 0; i < situation.streams; i++) {
            simulation.scheduleSeconds(faultStart / 2, () -> {
                Selection stream = balancer.select(RequestContext.empty());
                simulation.scheduleSeconds(situation.workSeconds, () -> stream.responded(Outcome.SUCCESS));
            });
        }
    }

    double figure(Situation.Metric metric) {
        return switch (metric) {
            case FAILED -> 100.0 * (calls - latenciesMillis.length) / calls;
            case MEAN -> DoubleStream.of(latenciesMillis).average().orElse(0);
            case P99 -> latenciesMillis.length == 0 ? 0 : latenciesMillis[(int) (latenciesMillis.length * 0.99)];
            case SHARE -> 100.0 * shareAttempts / attempts;
        };
    }

    /** Returns the fraction of failed calls for each of the first 60 seconds of the fault. */
    List<Double> failuresOverTime() {
        return IntStream.range(0, CHART_SECONDS)
                .mapToObj(second -> (double) failuresBySecond[second] / Math.max(1, callsBySecond[second]))
                .toList();
    }

    private double secondsSinceFault() {
        return simulation.seconds() - faultStart;
    }

    private void tick(LoadBalancer balancer) {
        balancer.tick();
        if (secondsSinceFault() < situation.endSeconds) {
            simulation.scheduleSeconds(TICK_SECONDS, () -> tick(balancer));
        }
    }

    private void onArrival(int caller) {
        if (secondsSinceFault() < situation.endSeconds) {
            new Call(caller, random.nextDouble() < situation.otherPathShare).start();
            if (!situation.oneAtATime) {
                simulation.scheduleSeconds(
                        -Math.log(1 - random.nextDouble()) / situation.rate, () -> onArrival(caller));
            }
        }
    }

    /** A call with all its attempts. */
    private final class Call {
        private final int caller;
        private final boolean otherPath;
        private final double start = secondsSinceFault();
        private final boolean measured;
        private final int key;
        private final int owner;

        Call(int caller, boolean otherPath) {
            this.caller = caller;
            this.otherPath = otherPath;
            this.measured = start >= situation.startSeconds && (!otherPath || situation.measuresOtherPath);
            // Requests for the second path all use the same hot key.
            this.key = otherPath || owners.length == 0 ? 0 : random.nextInt(owners.length);
            this.owner = owners.length == 0 ? -1 : owners[key];
        }

        void start() {
            CallRequest.Simple request = CallRequest.http(
                    situation.idempotent ? "GET" : "POST", otherPath ? FaultyFleet.OTHER_PATH : "/orders/7");
            callers.get(caller).call(owner < 0 ? request : request.key("k" + key), this::send, this::onResult);
        }

        private void send(ServiceInstance instance, Transport.Reply reply) {
            int server = FaultyFleet.indexOf(instance);
            if (measured) {
                boolean leftZone = !("z" + caller % 3).equals(instance.zone());
                attempts++;
                shareAttempts += countsTowardShare(server, owner, leftZone) ? 1 : 0;
            }
            fleet.handle(server, otherPath, owner, reply);
        }

        private void onResult(OptionalInt status) {
            if (situation.oneAtATime) {
                simulation.scheduleSeconds(1 / situation.rate, () -> onArrival(caller));
            }
            if (measured) {
                recordResult(status.equals(OptionalInt.of(200)));
            }
        }

        private void recordResult(boolean succeeded) {
            calls++;
            if (succeeded) {
                successLatencies.add(1e3 * (secondsSinceFault() - start));
            }
            if (start < CHART_SECONDS) {
                callsBySecond[(int) start]++;
                failuresBySecond[(int) start] += succeeded ? 0 : 1;
            }
        }
    }

    private boolean countsTowardShare(int server, int owner, boolean leftZone) {
        if (owner >= 0) {
            return server != owner;
        }
        return situation.zones ? leftZone : server == 0;
    }
}
