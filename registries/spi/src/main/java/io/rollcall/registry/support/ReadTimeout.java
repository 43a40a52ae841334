package io.rollcall.registry.support;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how long a request waits for data from one registry endpoint. A short timeout is only useful while another
 * node may be faster. The timeout is therefore {@link BackendContext#maxRequestTimeout()} instead of
 * {@link BackendContext#requestTimeout()} if both of these conditions hold:
 *
 * <ul>
 *   <li>Every other endpoint has failed or been slow within the last minute.
 *   <li>The registry seems slow: a response took 2 s or more within the last minute, or three consecutive requests
 *       timed out, or the registry has never responded. Timeouts between fast responses do not count, because they come
 *       from a hung node behind a load balancer.
 * </ul>
 *
 * <p><b>Concurrency.</b> This class is thread-safe. The endpoints of a registry share one lock.
 *
 * @since 0.1
 */
public final class ReadTimeout {
    private static final Logger LOG = LoggerFactory.getLogger(ReadTimeout.class);
    private static final Duration SLOW_LATENCY = Duration.ofSeconds(2);
    private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_CONSECUTIVE_TIMEOUTS = 3;

    private final String endpoint;
    private final BackendContext context;
    private final RegistryState registry;
    private final Executor logWriter;
    private long degradedUntilNanos;

    private static final class RegistryState {
        final List<ReadTimeout> endpoints = new ArrayList<>();
        boolean hasResponded;
        long consecutiveTimeouts;
        boolean slow;
        long slowUntilNanos;
    }

    /**
     * Creates the timeout of one endpoint. Create exactly one for each backend, because an unused object counts as an
     * endpoint that may be faster.
     *
     * @param endpoint the name of the endpoint for the log, without secrets
     */
    public ReadTimeout(String endpoint, BackendContext context) {
        this.endpoint = endpoint;
        this.context = context;
        this.logWriter = context.threads().newExecutor("log", 1);
        this.degradedUntilNanos = context.clock().nanoTime();
        this.registry = context.scope().get(RegistryState.class, RegistryState::new);
        synchronized (registry) {
            registry.endpoints.add(this);
        }
    }

    /** Returns the timeout for a request that starts now. */
    public Duration current() {
        long now = context.clock().nanoTime();
        synchronized (registry) {
            boolean seemsSlow = !registry.hasResponded
                    || registry.consecutiveTimeouts >= MAX_CONSECUTIVE_TIMEOUTS
                    || (registry.slow && now - registry.slowUntilNanos < 0);
            return seemsSlow && !hasAlternative() ? context.maxRequestTimeout() : context.requestTimeout();
        }
    }

    /** Returns whether another endpoint has neither failed nor been slow within the last minute. */
    public boolean hasAlternative() {
        long now = context.clock().nanoTime();
        synchronized (registry) {
            return registry.endpoints.stream().anyMatch(peer -> peer != this && now - peer.degradedUntilNanos >= 0);
        }
    }

    /**
     * Runs a blocking request with the current timeout, and records its outcome.
     *
     * @param request receives the timeout, and throws a {@link RegistryException} if it fails
     */
    public <T> T runRequest(Function<Duration, T> request) {
        long startNanos = context.clock().nanoTime();
        try {
            T response = request.apply(current());
            recordResponse(Duration.ofNanos(context.clock().nanoTime() - startNanos));
            return response;
        } catch (RegistryException e) {
            if (e.kind() == RegistryException.Kind.TIMEOUT) {
                recordTimeout();
            } else {
                recordFailure();
            }
            throw e;
        }
    }

    /** Records that the endpoint handled a request, and responded after {@code latency}. */
    public void recordResponse(Duration latency) {
        recordLatency(latency);
        long now = context.clock().nanoTime();
        boolean recovered;
        synchronized (registry) {
            registry.hasResponded = true;
            registry.consecutiveTimeouts = 0;
            recovered = registry.slow && now - registry.slowUntilNanos >= 0;
            registry.slow &= !recovered;
        }
        if (recovered) {
            logInBackground(() -> LOG.info("{}: the registry responds quickly again.", endpoint));
        }
    }

    /**
     * Records a latency that can show that the registry is slow, but not that it is fast. Examples are the latency of
     * an error response, and the time by which a long poll was late.
     */
    public void recordLatency(Duration latency) {
        if (latency.compareTo(SLOW_LATENCY) < 0) {
            return;
        }
        boolean wasSlow;
        synchronized (registry) {
            wasSlow = registry.slow;
            registry.slow = true;
            registry.slowUntilNanos = context.clock().nanoTime() + WINDOW_NANOS;
            degradedUntilNanos = registry.slowUntilNanos;
        }
        if (!wasSlow) {
            logInBackground(() -> LOG.warn(
                    "{}: the registry is slow; a response took {}. Rollcall waits up to {} for each response."
                            + " Next: check the registry's load and the network.",
                    endpoint,
                    DurationFormat.of(latency),
                    DurationFormat.of(context.maxRequestTimeout())));
        }
    }

    /** Records that a request timed out. */
    public void recordTimeout() {
        synchronized (registry) {
            registry.consecutiveTimeouts++;
            recordFailure();
        }
    }

    /** Records that a request failed without a timeout, for example with a refused connection or status 503. */
    public void recordFailure() {
        synchronized (registry) {
            degradedUntilNanos = context.clock().nanoTime() + WINDOW_NANOS;
        }
    }

    /** Keeps a blocked log from stalling the request, which may be a heartbeat. */
    private void logInBackground(Runnable statement) {
        try {
            logWriter.execute(statement);
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            // The backend is already closed, or the JVM cannot create a thread.
        }
    }
}
