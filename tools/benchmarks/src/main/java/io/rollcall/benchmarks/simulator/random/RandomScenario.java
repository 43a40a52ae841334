package io.rollcall.benchmarks.simulator.random;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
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
     * @param rate the calls per second of one caller
     * @param mean the mean service time of a request
     * @param seconds the duration of the scenario
     */
    record Size(int instances, int workers, int callers, double rate, double mean, double seconds) {
        /** Returns the utilization of the workers without faults, from 0 to 1. */
        double load(Hardware hardware) {
            double speed = IntStream.range(0, instances)
                    .mapToDouble(i -> 1 / hardware.slowdown(i))
                    .sum();
            return rate * callers * mean / workers / speed;
        }
    }

    /**
     * The machines and the network.
     *
     * @param oldShare the fraction of the instances that run on slower machines
     * @param farDelay the additional round trip to two of three instances
     */
    record Hardware(double oldShare, double oldSlowdown, double farDelay, double gcInterval, double gcPause) {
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
    }

    /**
     * The properties of the requests that are the same on all instances.
     *
     * @param maxQueue the queue length at which an instance responds with 503
     * @param burst how many calls a caller starts together
     * @param streams the idle streams of each caller, which stay open until their instance leaves
     */
    record Requests(
            boolean idempotent, double errorShare, double notFoundShare, int maxQueue, int burst, int streams) {}

    /**
     * The instances that join during the scenario.
     *
     * @param deployInterval the time between two batches of a rolling deployment
     * @param growth the fraction by which autoscaling grows the fleet and then the traffic
     * @param coldCalls the number of calls over which a new instance's {@code coldSlowdown} fades
     */
    record Rollout(double deployInterval, double growth, double coldSlowdown, double coldCalls) {}

    /**
     * When the callers give up an attempt.
     *
     * @param cancels whether the application cancels late calls, instead of setting a timeout
     * @param abandonedShare the fraction of the long polls that the application cancels
     */
    record TimeLimit(double seconds, boolean cancels, double hedgeDelay, double abandonedShare) {}

    /** Returns one line for each part of the scenario. */
    @Override
    public String toString() {
        return Stream.concat(Stream.of(size, hardware, work, requests, rollout, limit), faults.stream())
                .map(Object::toString)
                .collect(Collectors.joining(System.lineSeparator()));
    }
}
