package io.rollcall.registry.support;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Waits for asynchronous registry responses, and converts failures to {@link RegistryException}. This class is
 * immutable.
 *
 * @param timeout the maximum time to wait for a response
 * @since 0.1
 */
public record ResponseWaiter(RegistryFailures failures, Duration timeout) {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * Waits for a response and returns it.
     *
     * @param operation a description for error messages, such as {@code registering order-service/o-1}
     * @param failureMapper converts a failure of {@code response} to a {@link RegistryException}. The function is not
     *     called if the failure already has that type
     * @throws RegistryException if the request fails or times out, or if the thread is interrupted
     */
    public <T> T await(String operation, Future<T> response, Function<Throwable, RegistryException> failureMapper) {
        try {
            return await(response, timeout);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RegistryException failure ? failure : failureMapper.apply(e.getCause());
        } catch (TimeoutException e) {
            throw failures.failed(Kind.TIMEOUT, operation, "no response within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failures.failed(Kind.TIMEOUT, operation, "interrupted");
        }
    }

    /**
     * Waits like {@link Future#get(long, TimeUnit)}, but excludes the time during which this process is paused. For
     * example, CPU throttling can pause a container for most of every 100 ms period. This method waits in steps of 10
     * ms. Each step counts as 10 ms of the timeout, even if a pause made the step take longer.
     *
     * @throws TimeoutException if no response arrives within {@code timeout}
     */
    public static <T> T await(Future<T> response, Duration timeout)
            throws ExecutionException, InterruptedException, TimeoutException {
        long remainingNanos = timeout.toNanos();
        while (remainingNanos > STEP_NANOS) {
            try {
                return response.get(STEP_NANOS, TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                remainingNanos -= STEP_NANOS;
            }
        }
        return response.get(remainingNanos, TimeUnit.NANOSECONDS);
    }
}
