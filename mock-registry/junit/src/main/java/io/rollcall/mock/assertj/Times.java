package io.rollcall.mock.assertj;

/**
 * An expected number of requests or instances. This class is immutable.
 *
 * @since 0.1
 */
public final class Times {
    private final int least;
    private final int most;

    private Times(int least, int most) {
        if (least < 0) {
            throw new IllegalArgumentException("times: " + least + " (expected: at least 0)");
        }
        this.least = least;
        this.most = most;
    }

    /** Expects at least the given number of matches. */
    public static Times atLeast(int requests) {
        return new Times(requests, Integer.MAX_VALUE);
    }

    /** Expects at most the given number of matches. */
    public static Times atMost(int requests) {
        return new Times(0, requests);
    }

    /** Expects exactly the given number of matches. */
    public static Times exactly(int requests) {
        return new Times(requests, requests);
    }

    boolean matches(int requests) {
        return requests >= least && requests <= most;
    }

    /** Returns a description such as {@code at least 2}. */
    @Override
    public String toString() {
        if (least == most) {
            return "exactly " + least;
        }
        return most == Integer.MAX_VALUE ? "at least " + least : "at most " + most;
    }
}
