package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;

/** Pearson's chi-square test, which checks whether observed counts fit an expected distribution. */
public final class Statistics {
    /** The 0.999 normal quantile. It rejects 0.1% of correct results, but fixed seeds keep the tests stable. */
    private static final double Z = 3.09;

    private Statistics() {}

    /** Fails unless {@code counts} fit {@code weights} at a significance level of 0.1%. */
    public static void assertFits(long[] counts, double[] weights) {
        double total = Arrays.stream(counts).sum();
        double sum = Arrays.stream(weights).sum();
        double chiSquare = 0;
        for (int i = 0; i < counts.length; i++) {
            double expected = total * weights[i] / sum;
            chiSquare += (counts[i] - expected) * (counts[i] - expected) / expected;
        }
        assertThat(chiSquare)
                .as("chi-square of %s for weights %s", Arrays.toString(counts), Arrays.toString(weights))
                .isLessThan(criticalValue(counts.length - 1));
    }

    /** Returns the critical value, using the Wilson-Hilferty approximation. */
    private static double criticalValue(int degrees) {
        double v = 2.0 / (9 * degrees);
        return degrees * Math.pow(1 - v + Z * Math.sqrt(v), 3);
    }
}
