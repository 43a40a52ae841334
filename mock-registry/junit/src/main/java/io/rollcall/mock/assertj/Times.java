package io.rollcall.mock.assertj;

/**
 * An expected number of requests or instances. This class is immutable.
 *
 * @since 0.1
 */
public final class Times {
    private final int min;
    private final int max;

    private Times(int min, int max) {
        if (min < 0) {
            throw new IllegalArgumentException("times: " + min + " (expected: at least 0)");
        }
        this.min = min;
        this.max = max;
    }

    /** Expects at least the given number of matches. */
    public static Times atLeast(int count) {
        return new Times(count, Integer.MAX_VALUE);
    }

    /** Expects at most the given number of matches. */
    public static Times atMost(int count) {
        return new Times(0, count);
    }

    /** Expects exactly the given number of matches. */
    public static Times exactly(int count) {
        return new Times(count, count);
    }

    boolean matches(int count) {
        return count >= min && count <= max;
    }

    /** Returns a description such as {@code at least 2}. */
    @Override
    public String toString() {
        if (min == max) {
            return "exactly " + min;
        }
        return max == Integer.MAX_VALUE ? "at least " + min : "at most " + max;
    }
}
