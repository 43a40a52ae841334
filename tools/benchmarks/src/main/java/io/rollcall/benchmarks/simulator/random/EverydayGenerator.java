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

/** Draws a small service in one everyday {@link Situation}. Times are in seconds. */
final class EverydayGenerator {
    private static final double END_SECONDS = 450;
    /** The situation starts together with the measurement. */
    private static final double START_SECONDS = END_SECONDS * Trial.WARM_UP_SHARE;

    private static final double AUTOSCALER_INTERVAL = 15;
    private static final int TOMCAT_THREADS = 200;

    private final Dice dice;
    private final Situation situation;
    private final Size size;
    private final double startupSeconds;
    private final List<FleetChange> changes = new ArrayList<>();
    private final List<InjectedFault> faults = new ArrayList<>();
    private Ramp ramp = Ramp.NONE;
    private BatchJob batchJob = BatchJob.NONE;
    private int streams;

    EverydayGenerator(Dice dice, Situation situation) {
        this.dice = dice;
        this.situation = situation;
        this.size = drawSize();
        this.startupSeconds = dice.uniform(15, 60);
    }

    RandomScenario draw() {
        drawSituation();
        Hardware hardware = dice.chance(0.3) ? new Hardware(0.5, dice.uniform(1.1, 1.5), 0, 0, 0) : Hardware.UNIFORM;
        double heavyShare = dice.chance(0.6) ? dice.logUniform(0.01, 0.4) : 0;
        Work work = new Work(dice.uniform(0.2, 0.8), heavyShare, dice.logUniform(4, 40), 0, 0, 0);
        double errorShare = dice.chance(0.3) ? dice.logUniform(0.0005, 0.02) : 0;
        double notFoundShare = dice.chance(0.3) ? dice.logUniform(0.01, 0.3) : 0;
        return new RandomScenario(
                size,
                hardware,
                work,
                new Requests(0.8, errorShare, notFoundShare, 0, 1, streams, batchJob),
                new Rollout(List.copyOf(changes), dice.oneOf(1, 1, 1, 30), drawWarmUp(), ramp),
                drawTimeLimit(work),
                List.copyOf(faults));
    }

    /** Draws a service that is limited either by a connection pool or by its cores. */
    private Size drawSize() {
        while (true) {
            int instances = dice.oneOf(1, 1, 2, 2, 2, 2, 2, 2, 3, 3, 3, 3, 3, 4, 4, 4, 6, 6, 10, 16);
            int callers = dice.oneOf(1, 1, 1, 2, 2, 2, 2, 2, 3, 3, 3, 4, 4, 4, 6, 6, 10, 10, 16, 30);
            boolean hasPool = dice.chance(0.5);
            int cores = hasPool ? dice.oneOf(4, 10, 10, 20) : dice.oneOf(1, 2, 2, 4);
            int workers = hasPool ? cores : TOMCAT_THREADS;
            double rate = Dice.round(dice.logUniform(0.5, 300) / callers);
            double maxMean = Dice.round(dice.uniform(0.05, 0.7) * instances * cores / rate / callers);
            double mean = Math.min(dice.logUniform(0.03, Family.EVERYDAY.maxMeanSeconds), maxMean);
            Size candidate = new Size(instances, workers, cores, callers, rate, mean, END_SECONDS);
            if (fitsSituation(candidate)) {
                return candidate;
            }
        }
    }

    private boolean fitsSituation(Size candidate) {
        return switch (situation) {
            case ONE_REPLICA_UPDATE -> candidate.instances() == 1;
            case TRAFFIC_SPIKE, SCALING_AHEAD_OF_PEAK -> candidate.load(Hardware.UNIFORM) >= 0.3;
            case BLUE_GREEN -> true;
            default -> candidate.instances() > 1;
        };
    }

    private WarmUp drawWarmUp() {
        if (dice.chance(1.0 / 6)) {
            return WarmUp.NONE;
        }
        return new WarmUp(
                dice.logUniform(1.5, 6),
                dice.oneOf(0, 0, 50, 50, 100) / 100.0,
                dice.logUniform(50, 2000),
                dice.logUniform(10, 60),
                dice.chance(0.5) ? dice.uniform(0.2, 1) : 0);
    }

    private TimeLimit drawTimeLimit(Work work) {
        double p99 = work.drawSortedSample(size.mean(), dice.random())[990];
        double seconds = dice.chance(0.35) ? 0 : Math.max(Math.ceil(3 * p99), dice.oneOf(1, 2, 3, 5, 5, 10, 10, 30));
        return new TimeLimit(seconds, dice.chance(0.5) ? Timer.READ_TIMEOUT : Timer.ATTEMPT_TIMEOUT, 0, 0);
    }

    private void drawSituation() {
        switch (situation) {
            case STEADY -> {}
            case ROLLING_UPDATE -> addRollingUpdate(0);
            case BLUE_GREEN -> replaceFleet(dice.logUniform(10, 180));
            case ONE_REPLICA_UPDATE -> replaceFleet(dice.logUniform(1, 30));
            case TRAFFIC_SPIKE -> {
                ramp = drawRamp(0);
                addAutoscaling();
            }
            case SCALING_AHEAD_OF_PEAK -> {
                ramp = drawRamp(dice.uniform(30, 180));
                addChange(0, (int) Math.ceil(size.instances() * ramp.growth()), 0);
            }
            case DATABASE_STALL -> {
                double speed = dice.chance(0.5) ? 0 : dice.logUniform(0.1, 0.5);
                addFault(Kind.STALL, size.instances(), speed, dice.logUniform(2, 30) * (speed > 0 ? 3 : 1));
            }
            case LONG_GC_PAUSES -> addGcPauses(dice.oneOf(1, size.instances()));
            case BATCH_BURSTS ->
                batchJob = new BatchJob(
                        dice.logUniform(20, 120), (int) dice.logUniform(20, 500), dice.logUniform(0.05, 10));
            case CRASH_AND_RESTART -> {
                addFault(Kind.DOWN, 1, 1, Double.POSITIVE_INFINITY);
                addChange(dice.uniform(1, 15), 0, 1);
                addChange(startupSeconds, 1, 0);
            }
            case BAD_INSTANCE -> addBadInstance(dice.logUniform(20, 360));
            case OPEN_STREAMS -> {
                streams = (int) dice.logUniform(1, 100);
                if (dice.chance(0.5)) {
                    addRollingUpdate(20);
                }
            }
        }
    }

    private Ramp drawRamp(double delay) {
        return new Ramp(START_SECONDS + delay, dice.logUniform(20, 240), dice.uniform(0.5, 2));
    }

    private void replaceFleet(double overlapSeconds) {
        addChange(0, size.instances(), 0);
        addChange(overlapSeconds, 0, size.instances());
    }

    /** Uses Kubernetes' defaults: a surge of 25%, rounded up, and 25% unavailable instances, rounded down. */
    private void addRollingUpdate(double delay) {
        int count = size.instances();
        int unavailableCount = count / 4;
        int batchSize = (count + 3) / 4 + unavailableCount;
        double overlapSeconds = dice.logUniform(1, 15);
        addChange(delay, 0, unavailableCount);
        double readyDelay = delay;
        for (int missingCount = count; missingCount > 0; missingCount -= batchSize) {
            readyDelay += startupSeconds;
            int oldCount = Math.max(0, missingCount - unavailableCount);
            addChange(readyDelay, Math.min(batchSize, missingCount), 0);
            addChange(readyDelay + overlapSeconds, 0, Math.min(batchSize, oldCount));
        }
    }

    /** The autoscaler sees the load one interval late. */
    private void addAutoscaling() {
        double load = size.load(Hardware.UNIFORM);
        double targetLoad = Math.max(load, dice.uniform(0.5, 0.7));
        int count = size.instances();
        for (double delay = 0; START_SECONDS + delay < END_SECONDS; delay += AUTOSCALER_INTERVAL) {
            double demand = size.instances() * load * ramp.factorAt(START_SECONDS + delay);
            int missingCount = (int) Math.ceil(demand / targetLoad - 0.01) - count;
            if (missingCount > 0) {
                count += missingCount;
                addChange(delay + AUTOSCALER_INTERVAL + startupSeconds, missingCount, 0);
            }
        }
    }

    private void addGcPauses(int instanceCount) {
        double pause = dice.logUniform(0.2, 5);
        double interval = dice.logUniform(20, 120);
        for (int instance = 0; instance < instanceCount; instance++) {
            double time = START_SECONDS + dice.uniform(interval / 2, interval * 1.5);
            while (time < END_SECONDS) {
                faults.add(new InjectedFault(Kind.STALL, instance, 1, 0, time, time + pause, 0));
                time += dice.uniform(interval / 2, interval * 1.5);
            }
        }
    }

    private void addBadInstance(double seconds) {
        if (dice.chance(0.4)) {
            addFault(Kind.SLOW, 1, dice.logUniform(2, 10), seconds);
        } else {
            Kind kind = dice.chance(1.0 / 3) ? Kind.STATUS_404 : Kind.STATUS_500;
            addFault(kind, 1, dice.chance(0.5) ? 1 : dice.logUniform(0.05, 0.9), seconds);
        }
    }

    private void addChange(double delay, int addedCount, int removedCount) {
        changes.add(new FleetChange(START_SECONDS + delay, addedCount, removedCount));
    }

    private void addFault(Kind kind, int instanceCount, double amount, double seconds) {
        faults.add(new InjectedFault(kind, 0, instanceCount, amount, START_SECONDS, START_SECONDS + seconds, 0));
    }
}
