package io.rollcall.server;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A random server with random traffic. A request holds a thread, waits for a dependency, and may then hold one of the
 * pool's connections. All times are in seconds.
 *
 * @param poolShare the fraction of the requests that need a connection
 * @param load the usual traffic, as a fraction of the capacity
 * @param swing the fraction by which the usual traffic falls in quiet periods
 * @param timeout how long callers wait, except for batch jobs
 */
record RandomServer(
        int threads,
        int connections,
        double poolShare,
        Costs costs,
        double load,
        double swing,
        double timeout,
        List<Incident> incidents,
        double endTime) {
    private static final int VIRTUAL_THREADS = 1_000_000;

    enum Kind {
        OVERLOAD,
        SLOW_DEPENDENCY,
        SLOW_DATABASE,
        BATCH_JOB,
        NONE
    }

    /** Its {@code size} is a load, a factor for a latency, or the number of a batch job's threads. */
    record Incident(Kind kind, double start, double seconds, double rampSeconds, double size) {
        static Incident draw(SplittableRandom random, double start) {
            Kind kind = random.nextInt(3) == 0
                    ? Kind.OVERLOAD
                    : oneOf(
                            random,
                            Kind.OVERLOAD,
                            Kind.SLOW_DEPENDENCY,
                            Kind.SLOW_DEPENDENCY,
                            Kind.SLOW_DATABASE,
                            Kind.BATCH_JOB,
                            Kind.NONE);
            double seconds = between(random, kind == Kind.OVERLOAD ? 1 : 5, 120);
            double size = switch (kind) {
                case OVERLOAD -> 1 + between(random, 0.05, 2);
                case SLOW_DEPENDENCY -> between(random, 2, 20);
                case SLOW_DATABASE -> between(random, 1.5, 5);
                case BATCH_JOB, NONE -> between(random, 10, 600);
            };
            return new Incident(kind, start, seconds, oneOf(random, 0.001, 0.001, seconds / 3), size);
        }

        /** Rises from 0 to 1, stays there, and falls again. */
        double strength(double time) {
            return Math.clamp(Math.min(time - start, start + seconds - time) / rampSeconds, 0, 1);
        }
    }

    /** The mean times of a request, their spread, the cost of a cold JVM, and the pauses of its garbage collector. */
    record Costs(
            double query,
            double dependency,
            double sigma,
            double slowShare,
            double slowFactor,
            double coldFactor,
            double coldRequests,
            double pause,
            double pauseInterval) {
        static Costs draw(SplittableRandom random, double query, double dependency) {
            return new Costs(
                    query,
                    dependency,
                    oneOf(random, 0.1, 0.3, 0.6, 1.0, 1.3),
                    random.nextInt(3) == 0 ? between(random, 0.01, 0.2) : 0,
                    between(random, 3, 30),
                    random.nextInt(3) == 0 ? 0 : between(random, 2, 20),
                    between(random, 10, 300),
                    random.nextInt(3) == 0 ? 0 : between(random, 0.02, 2),
                    between(random, 15, 90));
        }

        double drawQuery(SplittableRandom random) {
            return query * drawSpread(random);
        }

        double drawDependency(SplittableRandom random) {
            double factor = random.nextDouble() < slowShare ? slowFactor : 1;
            return dependency * drawSpread(random) * factor / (1 + slowShare * (slowFactor - 1));
        }

        /** Returns a log-normal factor with a mean of 1. */
        private double drawSpread(SplittableRandom random) {
            return Math.exp(sigma * random.nextGaussian() - sigma * sigma / 2);
        }

        /** Returns the first time from {@code time} on at which the process runs. Each interval ends with a pause. */
        double skipPause(double time) {
            double untilNextInterval = pauseInterval - time % pauseInterval;
            return untilNextInterval < pause ? time + untilNextInterval : time;
        }
    }

    static RandomServer draw(SplittableRandom random) {
        int threads = random.nextInt(8) < 3 ? VIRTUAL_THREADS : oneOf(random, 50, 200, 200, 200, 400);
        boolean isThreadBound = threads != VIRTUAL_THREADS && random.nextInt(4) == 0;
        int connections = (int) between(random, 2, 100);
        double poolShare = isThreadBound ? 0 : oneOf(random, 1.0, 1.0, random.nextDouble(0.4, 1));
        double query = Math.min(0.5, connections / between(random, 20, 500));
        double dependency =
                isThreadBound ? threads / between(random, 100, 500) : Math.min(1, query * between(random, 0.05, 5));
        double timeout = Math.max(oneOf(random, 1, 2, 5, 5, 10, 30), 6 * (query * poolShare + dependency));
        List<Incident> incidents = new ArrayList<>();
        double time = between(random, 5, 180);
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            incidents.add(Incident.draw(random, time));
            time += incidents.getLast().seconds() + between(random, 5, 60);
        }
        Costs costs = Costs.draw(random, query, dependency);
        double load = random.nextDouble(0.1, 0.8);
        double swing = oneOf(random, 0.0, random.nextDouble(0.8));
        return new RandomServer(threads, connections, poolShare, costs, load, swing, timeout, incidents, time);
    }

    /** Returns the requests per second that the server can complete outside an incident. */
    double capacity() {
        double meanQuery = costs.query() * poolShare;
        return Math.min(connections / meanQuery, threads / (costs.dependency() + meanQuery));
    }

    double callsPerSecond(double time) {
        double usualLoad = load * (1 - swing * (1 + Math.cos(time / 60)) / 2);
        return capacity() * valueAt(time, Kind.OVERLOAD, usualLoad);
    }

    /** Returns {@code usualValue}, or the value that an incident of this kind has changed it to. */
    double valueAt(double time, Kind kind, double usualValue) {
        for (Incident incident : incidents) {
            if (incident.kind() == kind && incident.strength(time) > 0) {
                return usualValue + (incident.size() - usualValue) * incident.strength(time);
            }
        }
        return usualValue;
    }

    /** Returns whether the only incidents are slow dependencies and batch jobs. */
    boolean keepsCapacityAndLoad() {
        return incidents.stream()
                .noneMatch(incident -> incident.kind() == Kind.OVERLOAD || incident.kind() == Kind.SLOW_DATABASE);
    }

    /** Returns a value whose logarithm is uniformly distributed. */
    private static double between(SplittableRandom random, double min, double max) {
        return min * Math.pow(max / min, random.nextDouble());
    }

    @SafeVarargs
    private static <T> T oneOf(SplittableRandom random, T... values) {
        return values[random.nextInt(values.length)];
    }
}
