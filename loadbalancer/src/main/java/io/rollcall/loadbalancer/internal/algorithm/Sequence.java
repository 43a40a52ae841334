package io.rollcall.loadbalancer.internal.algorithm;

/**
 * A round-robin counter.
 *
 * <p><em>Concurrency:</em> this class is thread-safe, and each pick costs one atomic add. To prevent overflow, a
 * multiple of the list size is occasionally subtracted from the counter. Subtracting such a multiple does not change
 * which index comes next.
 */
public final class Sequence {
    /**
     * The counter is reduced when it reaches this value. The value is far below the int limit, because other threads
     * may increment the counter before the reduction happens.
     */
    private static final int WRAP_THRESHOLD = 1 << 30;

    private final PaddedCounter counter;

    /**
     * Creates a counter.
     *
     * @param start the initial position. A random value keeps clients that start together from picking the same
     *     instance.
     */
    public Sequence(int start) {
        this.counter = new PaddedCounter(start & (WRAP_THRESHOLD - 1));
    }

    /** Advances the counter and returns an index from 0 to {@code size - 1}. */
    public int next(int size) {
        int turn = (int) counter.getAndAdd(1);
        if (turn == WRAP_THRESHOLD) {
            counter.getAndAdd(-(WRAP_THRESHOLD / size * size));
        }
        return turn % size;
    }

    /** Returns the index that {@link #next} would return, without advancing the counter. */
    public int peek(int size) {
        return position() % size;
    }

    /** Returns the raw counter, so that tests can check the overflow handling. */
    int position() {
        return (int) counter.get();
    }
}
