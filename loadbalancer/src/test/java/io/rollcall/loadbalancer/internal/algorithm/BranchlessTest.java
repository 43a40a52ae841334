package io.rollcall.loadbalancer.internal.algorithm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BranchlessTest {
    @Test
    void selectsLikeComparisonOfLongs() {
        long[] values = {Integer.MIN_VALUE, -1, 0, 1, 2, Integer.MAX_VALUE, 0xffff_ffffL};
        for (long a : values) {
            for (long b : values) {
                assertThat(Branchless.selectIfLess(a, b, 5, -3))
                        .as("%s < %s", a, b)
                        .isEqualTo(a < b ? 5 : -3);
            }
        }
    }

    @Test
    void selectsLikeComparisonOfDoubles() {
        double[] values = {0, Double.MIN_VALUE, 0.5, 1, Math.nextUp(1.0), Double.MAX_VALUE, Double.POSITIVE_INFINITY};
        for (double a : values) {
            for (double b : values) {
                assertThat(Branchless.selectIfLess(a, b, 5, -3))
                        .as("%s < %s", a, b)
                        .isEqualTo(a < b ? 5 : -3);
            }
        }
    }

    @Test
    void matchesComparisonOfInts() {
        int[] values = {0, 1, 2, Integer.MAX_VALUE};
        for (int a : values) {
            for (int b : values) {
                assertThat(Branchless.oneIfLess(a, b)).as("%s < %s", a, b).isEqualTo(a < b ? 1 : 0);
                assertThat(Branchless.selectIfLess(a, b, 5, -3))
                        .as("%s < %s", a, b)
                        .isEqualTo(a < b ? 5 : -3);
            }
        }
    }
}
