package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Rollout;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Size;
import io.rollcall.benchmarks.simulator.random.RandomScenario.TimeLimit;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Work;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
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
    private final Retries retries;
    private final List<FleetServer> servers = new ArrayList<>();
    private final List<FleetServer> registered = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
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
        this.retries = new Retries(scenario.requests().idempotent(), simulation.randomness());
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
            startCaller(i);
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

    private void startCaller(int number) {
        Caller caller = new Caller(number, contender, servers, simulation, simulation.random());
        callers.add(caller);
        caller.discover(registered);
        for (int i = 0; i < scenario.requests().streams(); i++) {
            after(fleetRandom.nextDouble() * size.seconds() * WARM_UP_SHARE / 2, () -> openStream(caller));
        }
        double phase = fleetRandom.nextDouble() / 4;
        if (contender == Contender.DEFAULT) {
            after(phase, () -> tick(caller));
        }
    }

    private void tick(Caller caller) {
        caller.balancer.tick();
        // With many idle callers, four ticks per second would take most of the simulation's CPU time.
        boolean isExpensive = size.rate() < 0.5 && size.seconds() * size.callers() * (size.instances() + 10) > 60_000;
        if (now() < size.seconds() + 10) {
            after(isExpensive ? 1 : 0.25, () -> tick(caller));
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
        caller.discover(registered);
        for (Attempt stream : List.copyOf(caller.streams)) {
            if (!registered.contains(stream.server)) {
                caller.streams.remove(stream);
                caller.end(stream, Outcome.SUCCESS);
                after(fleetRandom.nextDouble(), () -> openStream(caller));
            }
        }
    }

    private void openStream(Caller caller) {
        Attempt stream = caller.first(new Call(caller, now()));
        caller.streams.add(stream);
        Selection selection = stream.selection;
        if (selection != null) {
            after(size.mean(), () -> selection.responded(Outcome.SUCCESS));
        }
    }

    private void arrive() {
        if (now() >= size.seconds()) {
            return;
        }
        Caller caller = callers.get(arrivals.nextInt(callers.size()));
        int burst = scenario.requests().burst();
        for (int i = 0; i < burst; i++) {
            call(caller);
        }
        // After autoscaling, the load per instance returns to its earlier level within a minute.
        double growth = scenario.rollout().growth() * Math.max(0, Math.min(1, (now() - scaleUpTime()) / 60));
        after(arrivals.nextExponential() * burst / (size.rate() * size.callers() * (1 + growth)), this::arrive);
    }

    private void call(Caller caller) {
        Work work = scenario.work();
        TimeLimit limit = scenario.limit();
        Call call = new Call(caller, now());
        call.notFound = arrivals.nextDouble() < scenario.requests().notFoundShare();
        call.serviceTime = work.draw(size.mean(), arrivals);
        if (arrivals.nextDouble() < work.pollShare()) {
            call.pollTime = work.pollTime() * Math.min(1, 2 * arrivals.nextDouble());
        }
        boolean isAbandoned = call.pollTime > 0 && arrivals.nextDouble() < limit.abandonedShare();
        call.measured = !isAbandoned && now() >= WARM_UP_SHARE * size.seconds();
        calls += call.measured ? 1 : 0;
        caller.balancer.retryBudget().called();
        Attempt first = caller.first(call);
        send(first);
        if (isAbandoned) {
            after(call.pollTime * arrivals.nextDouble(), () -> end(first, Attempt.CANCELLED));
        }
        if (limit.hedgeDelay() > 0) {
            after(limit.hedgeDelay(), () -> hedge(first));
        }
    }

    private void hedge(Attempt first) {
        Attempt second = first.ended ? null : retries.hedge(first.call);
        if (second != null) {
            send(second);
        }
    }

    private void send(Attempt attempt) {
        TimeLimit limit = scenario.limit();
        attempt.call.attempts.add(attempt);
        attempt.server.handle(attempt.call, status -> end(attempt, status));
        if (limit.seconds() > 0) {
            after(limit.seconds(), () -> end(attempt, limit.cancels() ? Attempt.CANCELLED : Attempt.TIMED_OUT));
        }
    }

    private void end(Attempt attempt, int status) {
        if (attempt.ended) {
            return;
        }
        Call call = attempt.call;
        call.caller.end(attempt, attempt.outcome(status));
        List<Attempt> rivals = call.runningAttempts();
        if (!rivals.isEmpty() && retries.isRetryable(status)) {
            return; // The other attempt of the hedged call may still succeed.
        }
        rivals.forEach(rival -> call.caller.end(rival, Outcome.CANCELLED));
        Attempt retry = retries.after(call, status);
        if (retry != null) {
            simulation.after(retries.delayNanos(call, status), () -> send(retry));
        } else if (status == Attempt.OK && call.measured && now() < size.seconds() + GRACE_SECONDS) {
            served++;
            if (call.pollTime == 0) {
                latencies.add(now() - call.start);
            }
        }
    }

    private double now() {
        return simulation.nanoTime() / 1e9;
    }

    private void after(double seconds, Runnable action) {
        simulation.after(nanos(seconds), action);
    }
}
