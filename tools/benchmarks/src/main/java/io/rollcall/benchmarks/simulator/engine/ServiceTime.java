package io.rollcall.benchmarks.simulator.engine;

import java.time.Duration;
import java.util.SplittableRandom;

/** The distribution of the time that a server needs to process one request. */
public interface ServiceTime {

    /** Returns a random service time in nanoseconds. */
    long nanos(SplittableRandom random);

    /**
     * Returns a log-normal distribution with the given mean. Like most real services, this distribution has a long
     * tail.
     */
    static ServiceTime logNormal(Duration mean, double sigma) {
        double shift = -sigma * sigma / 2;
        double nanos = mean.toNanos();
        return random -> (long) (nanos * Math.exp(shift + sigma * random.nextGaussian()));
    }

    /** Returns a uniform distribution from {@code mean - spread} to {@code mean + spread}. */
    static ServiceTime uniform(Duration mean, Duration spread) {
        long minNanos = mean.minus(spread).toNanos();
        long range = 2 * spread.toNanos() + 1;
        return random -> minNanos + random.nextLong(range);
    }

    /** Returns a distribution whose times are multiplied by {@code factor}. */
    default ServiceTime times(double factor) {
        return random -> (long) (nanos(random) * factor);
    }
}
