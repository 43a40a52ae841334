package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.random.InjectedFault.Kind;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Hardware;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Requests;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Rollout;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Size;
import io.rollcall.benchmarks.simulator.random.RandomScenario.TimeLimit;
import io.rollcall.benchmarks.simulator.random.RandomScenario.Work;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Draws one scenario. Values are rounded to two digits, so that a printed scenario is easy to read. */
final class ScenarioGenerator {
    private static final int[] FAULT_COUNTS = {0, 0, 0, 0, 1, 1, 1, 1, 2, 3};
    /** The most common faults are listed twice. */
    private static final List<Kind> KINDS = Stream.concat(
                    Stream.of(Kind.values()), Stream.of(Kind.STATUS_500, Kind.SLOW))
            .toList();

    private final SplittableRandom random;
    private final Family family;

    private ScenarioGenerator(long seed, int number) {
        this.random = new SplittableRandom(new SplittableRandom(seed).nextLong() + number).split();
        this.family = Family.of(number);
    }

    /** Returns the scenario with the given number. The same arguments always give the same scenario. */
    static RandomScenario draw(long seed, int number) {
        return new ScenarioGenerator(seed, number).draw();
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
        return new RandomScenario(size, hardware, work, requests, drawRollout(), limit, List.copyOf(faults));
    }

    private Hardware drawHardware() {
        boolean isMixed = chance(0.3);
        double gcInterval = chance(0.35) ? logUniform(3, 60) : 0;
        return new Hardware(
                isMixed ? uniform(0.2, 0.7) : 0,
                isMixed ? uniform(1.2, 2.5) : 1,
                chance(0.25) ? logUniform(0.0005, 0.003) : 0,
                gcInterval,
                round(gcInterval * logUniform(0.002, 0.03)));
    }

    /** Draws sizes until one is cheap enough to simulate, and has the load that was drawn for it. */
    private Size drawSize(Hardware hardware) {
        boolean fewCalls = family == Family.FEW_CALLS;
        boolean isBusy = family == Family.SHORT_TIMEOUTS || (!fewCalls && chance(0.75));
        int maxInstances = fewCalls ? 50 : 200;
        int instances = (int) (chance(0.6) ? logUniform(2, 12) : logUniform(8, maxInstances));
        double load = random.nextDouble(0.1, 0.9);
        while (true) {
            int callers = (int) logUniform(1, 51);
            double rate = logUniform(0.05, fewCalls ? 0.5 : 2000);
            double mean = logUniform(0.002, family.maxMeanSeconds);
            double affordableSeconds =
                    Math.min(10_000 / rate, (fewCalls ? 300_000.0 : 50_000.0) / (instances + 10)) / callers;
            double seconds = Math.rint(Math.max(75, Math.min(900, affordableSeconds)));
            double loadOfOneWorker = new Size(instances, 1, callers, rate, mean, seconds).load(hardware);
            int workers = (int) Math.ceil(loadOfOneWorker / load);
            boolean hasLoad = isBusy ? loadOfOneWorker / workers >= Math.max(0.1, 0.8 * load) : loadOfOneWorker < 0.1;
            Size size = new Size(instances, isBusy ? workers : 8, callers, rate, mean, seconds);
            if (hasLoad && isAccepted(size)) {
                return size;
            }
            if (chance(0.02)) { // Some loads are nearly impossible to reach with this fleet.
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
                && chance(150 / callsPerSecond)
                && chance(500.0 / size.callers() / size.instances());
    }

    private Work drawWork() {
        double sigma = uniform(0.2, 1);
        int shape = random.nextInt(8);
        if (shape < 3) {
            return new Work(sigma, logUniform(0.01, 0.7), logUniform(5, 100), 0, 0, 0);
        }
        if (shape < 5) {
            return new Work(sigma, 0, 1, uniform(1.3, 2.5), 0, 0);
        }
        if (shape == 5 && family != Family.SHORT_TIMEOUTS) {
            return new Work(sigma, 0, 1, 0, logUniform(0.01, 0.5), uniform(2, 9));
        }
        return new Work(sigma, 0, 1, 0, 0, 0);
    }

    private Requests drawRequests(Size size) {
        return new Requests(
                random.nextBoolean(),
                chance(0.4) ? logUniform(0.001, 0.1) : 0,
                chance(0.25) ? logUniform(0.01, 0.6) : 0,
                chance(0.2) ? (int) logUniform(10, 100) + size.workers() : 0,
                chance(0.15) ? (int) Math.rint(logUniform(2, 20)) : 1,
                family != Family.GENERAL && chance(0.15) ? (int) logUniform(1, 100) : 0);
    }

    private Rollout drawRollout() {
        if (!chance(0.3)) {
            return new Rollout(0, 0, 1, 1);
        }
        boolean deploys = chance(0.6);
        return new Rollout(
                deploys ? uniform(10, 40) : 0, deploys ? 0 : uniform(0.3, 1), logUniform(2, 10), logUniform(30, 2000));
    }

    private InjectedFault drawFault(Size size) {
        Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        int count = random.nextBoolean() ? 1 : Math.max(1, (int) (size.instances() * random.nextDouble(0.1, 0.7)));
        double amount = switch (kind) {
            case SLOW -> logUniform(2, 30);
            case SHARED_SLOW -> logUniform(0.05, 2);
            case DOWN -> 1;
            default -> random.nextBoolean() ? 1 : logUniform(0.05, 0.9);
        };
        double startSeconds = Math.rint(size.seconds() * uniform(0.25, 0.5));
        if (kind.isShared()) {
            double endSeconds = startSeconds + Math.rint(size.seconds() * uniform(0.05, 0.25));
            return new InjectedFault(kind, 0, size.instances(), amount, startSeconds, endSeconds, 0);
        }
        double endSeconds =
                chance(0.5) ? Double.POSITIVE_INFINITY : startSeconds + Math.rint(size.seconds() * uniform(0.1, 0.4));
        double flapInterval = chance(0.2) ? logUniform(1, 30) : 0;
        return new InjectedFault(
                kind, random.nextInt(size.instances()), count, amount, startSeconds, endSeconds, flapInterval);
    }

    private TimeLimit drawTimeLimit(Size size, Hardware hardware, Work work, Requests requests) {
        double[] serviceTimes = DoubleStream.generate(() -> work.draw(size.mean(), random))
                .limit(1000)
                .sorted()
                .toArray();
        double p99 = serviceTimes[990] * hardware.oldSlowdown();
        if (family == Family.SHORT_TIMEOUTS) {
            return new TimeLimit(round(logUniform(2, 10) * p99), false, 0, 0);
        }
        double longTimeout = size.mean() > 0.15 ? 60 : 10;
        double timeout = chance(0.25) ? 0 : longTimeout;
        if (family != Family.CANCELLATIONS) {
            return new TimeLimit(timeout, false, 0, 0);
        }
        if (work.pollShare() > 0) {
            return new TimeLimit(timeout, false, 0, uniform(0.05, 0.5));
        }
        if (requests.idempotent() && chance(0.4)) {
            return new TimeLimit(timeout, false, round(serviceTimes[950]), 0);
        }
        return new TimeLimit(Math.max(1, round(logUniform(1, 10) * p99)), true, 0, 0);
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    private double uniform(double min, double max) {
        return round(random.nextDouble(min, max));
    }

    private double logUniform(double min, double max) {
        return round(min * Math.pow(max / min, random.nextDouble()));
    }

    private static double round(double value) {
        return new BigDecimal(value).round(new MathContext(2)).doubleValue();
    }
}
