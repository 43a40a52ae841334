package io.rollcall.benchmarks.simulator.random;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.SplittableRandom;

/** Draws the values of one scenario. Values are rounded to two digits, so that a printed scenario is easy to read. */
record Dice(SplittableRandom random) {
    Dice(long seed, int number) {
        this(new SplittableRandom(new SplittableRandom(seed).nextLong() + number).split());
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    double uniform(double min, double max) {
        return round(random.nextDouble(min, max));
    }

    double logUniform(double min, double max) {
        return round(min * Math.pow(max / min, random.nextDouble()));
    }

    /** Returns one of the values. Repeat a value to make it more likely. */
    int oneOf(int... values) {
        return values[random.nextInt(values.length)];
    }

    static double round(double value) {
        return new BigDecimal(value).round(new MathContext(2)).doubleValue();
    }
}
