package io.rollcall.internal.registry.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.loadbalancer.internal.retry.Backoff;
import io.rollcall.random.Randomness;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.view.BrokenServiceException;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A registry endpoint with a circuit breaker. The breaker opens when two of the last four calls have failed. An open
 * breaker permits a trial call after 1 s, and the delay doubles up to 8 s while trials fail. Jitter shortens each delay
 * by up to 50%, so that clients do not all retry at the same time.
 *
 * <p>Only {@linkplain RegistryException.Kind#isTransient() transient} failures count. If an endpoint rejects a request
 * or reports a broken service, it has responded and is therefore healthy. An unreadable response for a single service
 * does not count as a failure either. If consecutive responses for two different services are unreadable, the endpoint
 * counts as failed.
 *
 * <p>This class is thread-safe. Its monitor guards the creation of the breaker.
 */
final class GuardedEndpoint {
    private static final int SLIDING_WINDOW_SIZE = 4;
    private static final int CALLS_TO_OPEN = 2;
    private static final Backoff OPEN_STATE_BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(8));

    private final RegistryBackend backend;
    private final TimeSource time;
    private final Randomness randomness;
    /** The breaker is created on the first failure, because most processes never need it. */
    private volatile @Nullable CircuitBreaker breaker;
    /**
     * The service whose response was unreadable most recently. A readable response resets the field to an empty string.
     */
    @GuardedBy("this")
    private String lastUnreadableService = "";

    GuardedEndpoint(RegistryBackend backend, TimeSource time, Randomness randomness) {
        this.backend = backend;
        this.time = time;
        this.randomness = randomness;
    }

    /**
     * Returns the circuit breaker, creating it if necessary. The sliding window of a new breaker is prefilled with
     * successful calls.
     */
    private synchronized CircuitBreaker getOrCreateBreaker() {
        CircuitBreaker result = breaker;
        if (result == null) {
            result = CircuitBreaker.of(
                    backend.toString(),
                    MonotonicClock.applyTo(CircuitBreakerConfig.custom(), time)
                            .slidingWindowSize(SLIDING_WINDOW_SIZE)
                            .minimumNumberOfCalls(CALLS_TO_OPEN)
                            .waitIntervalFunctionInOpenState(openings -> TimeUnit.NANOSECONDS.toMillis(
                                    OPEN_STATE_BACKOFF.equalJitterNanos(openings, randomness)))
                            .permittedNumberOfCallsInHalfOpenState(1)
                            .recordException(GuardedEndpoint::isOutage)
                            .build());
            for (int call = 0; call < SLIDING_WINDOW_SIZE; call++) {
                result.onSuccess(0, TimeUnit.NANOSECONDS);
            }
            breaker = result;
        }
        return result;
    }

    synchronized void closeBreaker() {
        breaker = null;
    }

    /** Returns whether the circuit breaker counts {@code failure}. */
    static boolean isOutage(Throwable failure) {
        return !(failure instanceof RegistryException e)
                || (e.kind().isTransient() && !(e.getCause() instanceof BrokenServiceException));
    }

    /** Returns whether a call is permitted now. If the result is true, the caller must invoke {@link #call}. */
    boolean tryAcquirePermission() {
        CircuitBreaker currentBreaker = breaker;
        return currentBreaker == null || currentBreaker.tryAcquirePermission();
    }

    /**
     * Returns whether the circuit breaker allows a request now, without keeping a permit. Use this method for a request
     * that may not report a result, such as a watch. The permit of such a request would leak.
     */
    boolean isPermitted() {
        boolean permitted = tryAcquirePermission();
        if (permitted) {
            releasePermission();
        }
        return permitted;
    }

    private void releasePermission() {
        CircuitBreaker currentBreaker = breaker;
        if (currentBreaker != null) {
            currentBreaker.releasePermission();
        }
    }

    /**
     * Makes a call and records its result. The call is made even if the breaker is open.
     *
     * @param service the service that the call is about, or an empty string
     */
    <T> T call(String service, Function<RegistryBackend, T> call) {
        long startNanos = time.nanoTime();
        try {
            T result = call.apply(backend);
            recordReadableResponse();
            recordSuccess(startNanos);
            return result;
        } catch (RuntimeException | Error e) {
            if (e.getCause() instanceof UnreadableException && recordUnreadableAndCheckIsolated(service)) {
                releasePermission();
            } else {
                recordFailure(startNanos, e);
            }
            throw e;
        }
    }

    private synchronized void recordReadableResponse() {
        lastUnreadableService = "";
    }

    /**
     * Records an unreadable response for {@code service}. Returns false if the previous response was unreadable too and
     * was for another service.
     */
    private synchronized boolean recordUnreadableAndCheckIsolated(String service) {
        boolean isIsolated =
                !service.isEmpty() && (lastUnreadableService.isEmpty() || lastUnreadableService.equals(service));
        lastUnreadableService = service;
        return isIsolated;
    }

    /** Records a response from the endpoint. A response closes an open circuit breaker. */
    void recordSuccess(long startNanos) {
        CircuitBreaker currentBreaker = breaker;
        if (currentBreaker == null) {
            return;
        }
        if (currentBreaker.getState() == CircuitBreaker.State.OPEN) {
            currentBreaker.transitionToClosedState();
        } else {
            currentBreaker.onSuccess(time.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
        }
    }

    void recordFailure(long startNanos, Throwable failure) {
        if (isOutage(failure)) {
            getOrCreateBreaker().onError(time.nanoTime() - startNanos, TimeUnit.NANOSECONDS, failure);
        } else {
            recordSuccess(startNanos);
        }
    }

    RegistryBackend backend() {
        return backend;
    }

    @Override
    public String toString() {
        return backend.toString();
    }
}
