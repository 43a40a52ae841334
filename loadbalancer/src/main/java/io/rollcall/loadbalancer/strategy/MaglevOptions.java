package io.rollcall.loadbalancer.strategy;

import java.math.BigInteger;

/**
 * The options for {@link Strategies#maglev(java.util.function.Consumer)}. This class is not thread-safe.
 *
 * <p>With 500 to 10,000 equal instances, the busiest has up to 1.2 times the average number of keys. Each lane or route
 * needs 0.5 MB.
 *
 * @since 0.1
 */
public final class MaglevOptions {
    /** The default number of slots in the lookup table. */
    public static final int DEFAULT_TABLE_SIZE = 65_537;
    /** The maximum number of slots in the lookup table. */
    public static final int MAX_TABLE_SIZE = 5_000_011;

    private static final int SIZE_LOWER_BOUND = 100;

    int tableSize = DEFAULT_TABLE_SIZE;
    double boundedLoad = BoundedLoad.OFF;

    MaglevOptions() {}

    /**
     * Sets the number of slots in the lookup table. To distribute traffic with an error of at most 1%, use 100 slots
     * per instance. Default: 65,537.
     *
     * @throws IllegalArgumentException if {@code slots} is not a prime from 101 to 5,000,011
     */
    public MaglevOptions tableSize(int slots) {
        if (slots <= SIZE_LOWER_BOUND
                || slots > MAX_TABLE_SIZE
                || !BigInteger.valueOf(slots).isProbablePrime(50)) {
            throw new IllegalArgumentException("tableSize: " + slots + " (expected: a prime > " + SIZE_LOWER_BOUND
                    + ", at most " + MAX_TABLE_SIZE + ")");
        }
        this.tableSize = slots;
        return this;
    }

    /**
     * Limits each instance to {@code factor} times its fair share of the in-flight calls. If an instance is at this
     * limit, a call goes to another instance. The call's key determines which other instance is used. A typical factor
     * is 1.25. By default, the load is unbounded.
     *
     * @throws IllegalArgumentException if {@code factor} is 1 or less, or greater than 100
     */
    public MaglevOptions boundedLoad(double factor) {
        this.boundedLoad = BoundedLoad.requireValidFactor(factor);
        return this;
    }
}
