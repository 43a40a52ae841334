package io.rollcall.loadbalancer.internal.algorithm;

/**
 * Comparisons without branches, for picks. A pick compares random values, so the CPU would mispredict 50% of the
 * branches, which doubles the time of a pick. Each method turns the sign of a difference into a bit mask instead.
 */
public final class Branchless {
    private Branchless() {}

    /** Returns {@code a < b ? 1 : 0}. Neither {@code a} nor {@code b} may be negative. */
    public static int oneIfLess(int a, int b) {
        return (a - b) >>> (Integer.SIZE - 1);
    }

    /** Returns {@code a < b ? trueValue : falseValue}. Neither {@code a} nor {@code b} may be negative. */
    public static int selectIfLess(int a, int b, int trueValue, int falseValue) {
        int allOnesIfLess = (a - b) >> (Integer.SIZE - 1);
        return falseValue ^ ((falseValue ^ trueValue) & allOnesIfLess);
    }

    /** Returns {@code a < b ? trueValue : falseValue}. The difference of {@code a} and {@code b} must fit in a long. */
    public static int selectIfLess(long a, long b, int trueValue, int falseValue) {
        int allOnesIfLess = (int) ((a - b) >> (Long.SIZE - 1));
        return falseValue ^ ((falseValue ^ trueValue) & allOnesIfLess);
    }

    /** Returns {@code a < b ? trueValue : falseValue}. Neither {@code a} nor {@code b} may be negative, -0.0 or NaN. */
    public static int selectIfLess(double a, double b, int trueValue, int falseValue) {
        // Such doubles have the same order as their bits.
        return selectIfLess(Double.doubleToRawLongBits(a), Double.doubleToRawLongBits(b), trueValue, falseValue);
    }
}
