package io.rollcall.benchmarks.simulator.random;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A fleet, its callers and its faults. All times are in seconds. A value of 0 disables an optional feature. */
record RandomScenario(
        Size size,
        Hardware hardware,
        Work work,
        Requests requests,
        Rollout rollout,
        TimeLimit limit,
        List<InjectedFault> faults) {

    /**
     * The size of the fleet and of its traffic.
     *
     * @param workers how many requests an instance processes concurrently
     * @param cores how many of these requests can run at full speed
     * @param rate the calls per second of one caller
     * @param mean the mean service time of a request
     * @param seconds the duration of the scenario
     */
    record Size(int instances, int workers, int cores, int callers, double rate, double mean, double seconds) {
        /** Returns the utilization of the cores without faults, from 0 to 1. */
        double load(Hardware hardware) {
            double speed = IntStream.range(0, instances)
                    .mapToDouble(i -> 1 / hardware.slowdown(i))
                    .sum();
            return rate * callers * mean / cores / speed;
        }
    }

    /**
     * The machines and the network.
     *
     * @param oldShare the fraction of the instances that run on slower machines
     * @param farDelay the additional round trip to two of three instances
     */
    record Hardware(double oldShare, double oldSlowdown, double farDelay, double gcInterval, double gcPause) {
        static final Hardware UNIFORM = new Hardware(0, 1, 0, 0, 0);

        /** Returns the factor on an instance's service time. The golden ratio spreads the slower machines evenly. */
        double slowdown(int instance) {
            return instance * 618 % 1000 < 1000 * oldShare ? oldSlowdown : 1;
        }
    }

    /**
     * The distribution of service times, which is log-normal.
     *
     * @param heavyShare the fraction of the requests that take {@code heavyFactor} times as long
     * @param tail the exponent of an additional Pareto tail
     * @param pollShare the fraction of the requests that are long polls, which occupy no worker
     */
    record Work(double sigma, double heavyShare, double heavyFactor, double tail, double pollShare, double pollTime) {
        private static final double MAX_TAIL_FACTOR = 100;

        /** Draws a service time. Each factor is normalized, so the result's mean is {@code mean}. */
        double draw(double mean, SplittableRandom random) {
            double logNormal = Math.exp(sigma * random.nextGaussian() - sigma * sigma / 2);
            double heavy = (random.nextDouble() < heavyShare ? heavyFactor : 1) / (1 + heavyShare * (heavyFactor - 1));
            if (tail == 0) {
                return mean * logNormal * heavy;
            }
            double pareto = Math.min(MAX_TAIL_FACTOR, Math.pow(1 - random.nextDouble(), -1 / tail));
            double paretoMean = (tail - Math.pow(MAX_TAIL_FACTOR, 1 - tail)) / (tail - 1);
            return mean * logNormal * heavy * pareto / paretoMean;
        }

        /** Draws 1,000 service times, and returns them in ascending order. */
        double[] drawSortedSample(double mean, SplittableRandom random) {
            return DoubleStream.generate(() -> draw(mean, random))
                    .limit(1000)
                    .sorted()
                    .toArray();
        }
    }

    /**
     * The properties of the requests that are the same on all instances.
     *
     * @param errorShare the fraction of the requests to which every instance responds with 500
     * @param maxQueue the queue length at which an instance responds with 503
     * @param burst how many calls a caller starts together
     * @param streams the idle streams of each caller, which stay open until their instance leaves
     */
    record Requests(
            double idempotentShare,
            double errorShare,
            double notFoundShare,
            int maxQueue,
            int burst,
            int streams,
            BatchJob batchJob) {}

    /** In each interval, the first caller makes {@code calls} additional calls within {@code seconds}. */
    record BatchJob(double interval, int calls, double seconds) {
        static final BatchJob NONE = new BatchJob(0, 0, 0);
    }

    /**
     * How the fleet and its traffic change during the scenario.
     *
     * @param discoveryLag the time within which each caller learns of a change
     */
    record Rollout(List<FleetChange> changes, double discoveryLag, WarmUp warmUp, Ramp ramp) {
        static final Rollout NONE = new Rollout(List.of(), 1, WarmUp.NONE, Ramp.NONE);
    }

    /** Adds new instances, and removes the oldest ones. A removed instance still serves the calls that reach it. */
    record FleetChange(double time, int addedCount, int removedCount) {}

    /**
     * The slowness of a new instance, which fades exponentially.
     *
     * @param timedShare the part of the slowdown that fades over {@code seconds}. The rest fades over {@code calls}.
     */
    record WarmUp(double slowdown, double timedShare, double calls, double seconds, double firstCallPause) {
        static final WarmUp NONE = new WarmUp(1, 0, 1, 1, 0);

        double slowdownAfter(int servedCalls, double age) {
            double coldness = timedShare * Math.exp(-age / seconds) + (1 - timedShare) * Math.exp(-servedCalls / calls);
            return 1 + (slowdown - 1) * coldness;
        }
    }

    /** A linear rise of the traffic by the fraction {@code growth}. */
    record Ramp(double start, double seconds, double growth) {
        static final Ramp NONE = new Ramp(0, 1, 0);

        double factorAt(double time) {
            return 1 + growth * Math.max(0, Math.min(1, (time - start) / seconds));
        }
    }

    /**
     * When the callers give up an attempt.
     *
     * @param abandonedShare the fraction of the long polls that the application cancels
     */
    record TimeLimit(double seconds, Timer timer, double hedgeDelay, double abandonedShare) {
        boolean isEnforcedBy(Timer candidate) {
            return seconds > 0 && timer == candidate;
        }
    }

    /** What enforces the time limit. */
    enum Timer {
        /** Rollcall's policy. */
        ATTEMPT_TIMEOUT,
        /** The HTTP client, whose timeout Rollcall does not know. */
        READ_TIMEOUT,
        /** The application, which cancels the whole call. */
        CANCELLATION
    }

    /** Returns one line for each part of the scenario. */
    @Override
    public String toString() {
        return Stream.concat(Stream.of(size, hardware, work, requests, rollout, limit), faults.stream())
                .map(Object::toString)
                .collect(Collectors.joining(System.lineSeparator()));
    }
}
