package io.rollcall.mock.assertj;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A condition that a test expects to be true now or within a timeout. The condition is checked only when you call
 * {@link #now()} or {@link #within}.
 *
 * @since 0.1
 */
public final class Expectation {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Function<String, AssertionError> errorFactory;
    private final BooleanSupplier condition;
    private final Supplier<String> failureMessage;

    /** @param errorFactory a function that creates an AssertJ error from a message */
    Expectation(
            Function<String, AssertionError> errorFactory, BooleanSupplier condition, Supplier<String> failureMessage) {
        this.errorFactory = errorFactory;
        this.condition = condition;
        this.failureMessage = failureMessage;
    }

    /**
     * Verifies that the condition is true now.
     *
     * @throws AssertionError if the condition is false
     */
    public void now() {
        within(Duration.ZERO);
    }

    /**
     * Waits until the condition is true.
     *
     * @param timeout the timeout, in real time
     * @throws AssertionError if the timeout elapses or the thread is interrupted
     */
    public void within(Duration timeout) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start >= timeout.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                throw errorFactory.apply(describeWait(timeout) + failureMessage.get());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static String describeWait(Duration timeout) {
        return timeout.isZero() ? "" : "Waited " + timeout.toMillis() + " ms. ";
    }
}
