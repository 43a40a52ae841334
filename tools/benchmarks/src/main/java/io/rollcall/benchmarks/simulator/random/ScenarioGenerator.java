package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.random.InjectedFault.Kind;
import io.rollcall.benchmarks.simulator.random.RandomScenario.BatchJob;
import io.rollcall.benchmarks.simulator.random.RandomScenario.FleetChange;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Hardware;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Ramp;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Requests;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Rollout;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Size;
import io.rollcall.benchmarks.simulator.random.RandomScenario.TimeLimit;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Timer;
import io.rollcall.benchmarks.simulator.random.RandomScenario.WarmUp;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Draws one scenario. Outside the everyday family, a scenario combines any fleet with up to three faults. */
final class ScenarioGenerator {
    private static final int[] FAULT_COUNTS = {0, 0, 0, 0, 1, 1, 1, 1, 2, 3};
    /** The most common faults are listed twice. Stalls belong to the everyday family. */
    private static final List<Kind> KINDS = Stream.concat(
                    Stream.of(Kind.values()), Stream.of(Kind.STATUS_500, Kind.SLOW))
            .filter(kind -> kind != Kind.STALL)
            .toList();

    private final Dice dice;
    private final SplittableRandom random;
    private final Family family;

    private ScenarioGenerator(Dice dice, Family family) {
        this.dice = dice;
        this.random = dice.random();
        this.family = family;
    }

    /** Returns the scenario with the given number. The same arguments always give the same scenario. */
    static RandomScenario draw(long seed, int number) {
        Dice dice = new Dice(seed, number);
        Family family = Family.of(number);
        return family == Family.EVERYDAY
                ? new EverydayGenerator(dice, Situation.of(number)).draw()
                : new ScenarioGenerator(dice, family).draw();
    }

    private RandomScenario draw() {
        Hardware hardware = drawHardware();
        Size size = drawSize(hardware);
        Work work = drawWork();
        Requests requests = drawRequests(size);
        List<InjectedFault> faults = new ArrayList<>();
        for (int i = FAULT_COUNTS[random.nextInt(FAULT_COUNTS.length)]; i > 0; i--) {
            faults.add(drawFault(size));
        }
        TimeLimit limit = drawTimeLimit(size, hardware, work, requests);
        return new RandomScenario(size, hardware, work, requests, drawRollout(size), limit, List.copyOf(faults));
    }

    private Hardware drawHardware() {
        boolean isMixed = dice.chance(0.3);
        double gcInterval = dice.chance(0.35) ? dice.logUniform(3, 60) : 0;
        return new Hardware(
                isMixed ? dice.uniform(0.2, 0.7) : 0,
                isMixed ? dice.uniform(1.2, 2.5) : 1,
                dice.chance(0.25) ? dice.logUniform(0.0005, 0.003) : 0,
                gcInterval,
                Dice.round(gcInterval * dice.logUniform(0.002, 0.03)));
    }

    /** Draws sizes until one is cheap enough to simulate, and has the load that was drawn for it. */
    private Size drawSize(Hardware hardware) {
        boolean fewCalls = family == Family.FEW_CALLS;
        boolean isBusy = family == Family.SHORT_TIMEOUTS || (!fewCalls && dice.chance(0.75));
        int maxInstances = fewCalls ? 50 : 200;
        int instances = (int) (dice.chance(0.6) ? dice.logUniform(2, 12) : dice.logUniform(8, maxInstances));
        double load = random.nextDouble(0.1, 0.9);
        while (true) {
            int callers = (int) dice.logUniform(1, 51);
            double rate = dice.logUniform(0.05, fewCalls ? 0.5 : 2000);
            double mean = dice.logUniform(0.002, family.maxMeanSeconds);
            double affordableSeconds =
                    Math.min(10_000 / rate, (fewCalls ? 300_000.0 : 50_000.0) / (instances + 10)) / callers;
            double seconds = Math.rint(Math.max(75, Math.min(900, affordableSeconds)));
            double loadOfOneWorker = new Size(instances, 1, 1, callers, rate, mean, seconds).load(hardware);
            int workers = (int) Math.ceil(loadOfOneWorker / load);
            boolean hasLoad = isBusy ? loadOfOneWorker / workers >= Math.max(0.1, 0.8 * load) : loadOfOneWorker < 0.1;
            int cores = isBusy ? workers : 8;
            Size size = new Size(instances, cores, cores, callers, rate, mean, seconds);
            if (hasLoad && isAccepted(size)) {
                return size;
            }
            if (dice.chance(0.02)) { // Some loads are nearly impossible to reach with this fleet.
                load = random.nextDouble(0.1, 0.9);
            }
        }
    }

    /** Rejects sizes with too few calls to compare, and accepts expensive sizes less often. */
    private boolean isAccepted(Size size) {
        double callsPerSecond = size.rate() * size.callers();
        return callsPerSecond <= 2000
                && callsPerSecond * size.seconds() >= 800
                && size.workers() <= 200
                && dice.chance(150 / callsPerSecond)
                && dice.chance(500.0 / size.callers() / size.instances());
    }

    private Work drawWork() {
        double sigma = dice.uniform(0.2, 1);
        int shape = random.nextInt(8);
        if (shape < 3) {
            return new Work(sigma, dice.logUniform(0.01, 0.7), dice.logUniform(5, 100), 0, 0, 0);
        }
        if (shape < 5) {
            return new Work(sigma, 0, 1, dice.uniform(1.3, 2.5), 0, 0);
        }
        if (shape == 5 && family != Family.SHORT_TIMEOUTS) {
            return new Work(sigma, 0, 1, 0, dice.logUniform(0.01, 0.5), dice.uniform(2, 9));
        }
        return new Work(sigma, 0, 1, 0, 0, 0);
    }

    private Requests drawRequests(Size size) {
        return new Requests(
                random.nextBoolean() ? 1 : 0,
                dice.chance(0.4) ? dice.logUniform(0.001, 0.1) : 0,
                dice.chance(0.25) ? dice.logUniform(0.01, 0.6) : 0,
                dice.chance(0.2) ? (int) dice.logUniform(10, 100) + size.workers() : 0,
                dice.chance(0.15) ? (int) Math.rint(dice.logUniform(2, 20)) : 1,
                family != Family.GENERAL && dice.chance(0.15) ? (int) dice.logUniform(1, 100) : 0,
                BatchJob.NONE);
    }

    private Rollout drawRollout(Size size) {
        if (!dice.chance(0.3)) {
            return Rollout.NONE;
        }
        List<FleetChange> changes = new ArrayList<>();
        Ramp ramp = Ramp.NONE;
        if (dice.chance(0.6)) { // A deployment replaces 25% of the instances at a time.
            double interval = dice.uniform(10, 40);
            int batchSize = Math.max(1, size.instances() / 4);
            for (int i = 0; i * batchSize < size.instances(); i++) {
                int count = Math.min(batchSize, size.instances() - i * batchSize);
                changes.add(new FleetChange(size.seconds() / 4 + i * interval, count, count));
            }
        } else { // The fleet grows, and the load per instance returns to its earlier level within a minute.
            ramp = new Ramp(0.3 * size.seconds(), 60, dice.uniform(0.3, 1));
            changes.add(new FleetChange(ramp.start(), (int) Math.ceil(size.instances() * ramp.growth()), 0));
        }
        WarmUp warmUp = new WarmUp(dice.logUniform(2, 10), 0, dice.logUniform(30, 2000), 1, 0);
        return new Rollout(List.copyOf(changes), 1, warmUp, ramp);
    }

    private InjectedFault drawFault(Size size) {
        Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        int count = random.nextBoolean() ? 1 : Math.max(1, (int) (size.instances() * random.nextDouble(0.1, 0.7)));
        double amount = switch (kind) {
            case SLOW -> dice.logUniform(2, 30);
            case SHARED_SLOW -> dice.logUniform(0.05, 2);
            case DOWN -> 1;
            default -> random.nextBoolean() ? 1 : dice.logUniform(0.05, 0.9);
        };
        double startSeconds = Math.rint(size.seconds() * dice.uniform(0.25, 0.5));
        if (kind.isShared()) {
            double endSeconds = startSeconds + Math.rint(size.seconds() * dice.uniform(0.05, 0.25));
            return new InjectedFault(kind, 0, size.instances(), amount, startSeconds, endSeconds, 0);
        }
        double endSeconds = dice.chance(0.5)
                ? Double.POSITIVE_INFINITY
                : startSeconds + Math.rint(size.seconds() * dice.uniform(0.1, 0.4));
        double flapInterval = dice.chance(0.2) ? dice.logUniform(1, 30) : 0;
        return new InjectedFault(
                kind, random.nextInt(size.instances()), count, amount, startSeconds, endSeconds, flapInterval);
    }

    private TimeLimit drawTimeLimit(Size size, Hardware hardware, Work work, Requests requests) {
        double[] serviceTimes = work.drawSortedSample(size.mean(), random);
        double p99 = serviceTimes[990] * hardware.oldSlowdown();
        if (family == Family.SHORT_TIMEOUTS) {
            return new TimeLimit(Dice.round(dice.logUniform(2, 10) * p99), Timer.ATTEMPT_TIMEOUT, 0, 0);
        }
        double longTimeout = size.mean() > 0.15 ? 60 : 10;
        double timeout = dice.chance(0.25) ? 0 : longTimeout;
        if (family != Family.CANCELLATIONS) {
            return new TimeLimit(timeout, Timer.ATTEMPT_TIMEOUT, 0, 0);
        }
        if (work.pollShare() > 0) {
            return new TimeLimit(timeout, Timer.ATTEMPT_TIMEOUT, 0, dice.uniform(0.05, 0.5));
        }
        if (requests.idempotentShare() > 0 && dice.chance(0.4)) {
            return new TimeLimit(timeout, Timer.ATTEMPT_TIMEOUT, Dice.round(serviceTimes[950]), 0);
        }
        return new TimeLimit(Math.max(1, Dice.round(dice.logUniform(1, 10) * p99)), Timer.CANCELLATION, 0, 0);
    }
}
