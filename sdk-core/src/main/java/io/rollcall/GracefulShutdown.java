package io.rollcall;

import io.rollcall.internal.call.shared.CallDrain;
import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.internal.lease.ProcessRegistrations;
import io.rollcall.internal.runtime.Closing;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.loadbalancer.internal.text.DurationFormat;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts a {@link Rollcall} down: deregisters, waits for outgoing calls, and closes the components. A container or the
 * JVM's shutdown hook runs the first two steps ahead of {@link #close}. All waits for calls share one timeout.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. {@link Closing} runs the preparation and the close once each.
 */
final class GracefulShutdown {
    /** The extra time that closing may take, on top of the drain delay and the timeout for outgoing calls. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(Rollcall.class);

    private final ProcessRegistrations registrations;
    private final CallEnvironment calls;
    private final Duration callsTimeout;
    private final Duration totalTimeout;
    private final Runnable closeComponents;
    private final Closing preparation = new Closing();
    private final Closing closing = new Closing();
    private volatile Duration remainingCallsTimeout;
    private volatile @Nullable Thread hook;

    GracefulShutdown(
            ProcessRegistrations registrations,
            Duration drainDelay,
            CallEnvironment calls,
            Duration callsTimeout,
            Runnable closeComponents) {
        this.registrations = registrations;
        this.calls = calls;
        this.callsTimeout = callsTimeout;
        this.totalTimeout = drainDelay.plus(callsTimeout).plus(CLOSE_TIMEOUT);
        this.closeComponents = closeComponents;
        this.remainingCallsTimeout = callsTimeout;
    }

    /** Deregisters and waits for outgoing calls. Calls and lookups keep working until {@link #close}. */
    void prepare() {
        preparation.runOnce(this::deregisterAndAwaitCalls, totalTimeout);
    }

    void close() {
        closing.runOnce(this::closeAll, totalTimeout);
    }

    /**
     * Shuts down together with the JVM.
     *
     * @param prepareForExit runs if the hook leaves the components open
     */
    void addHook(Runnable prepareForExit) {
        hook = new Thread(() -> onJvmShutdown(prepareForExit), "rollcall-shutdown");
        changeHook(Runtime.getRuntime()::addShutdownHook);
    }

    private void changeHook(Consumer<Thread> change) {
        try {
            Optional.ofNullable(hook).ifPresent(change);
        } catch (IllegalStateException e) {
            LOG.debug("The JVM is already shutting down.", e);
        }
    }

    /**
     * The JVM runs its hooks concurrently, and exits when the last one ends. Another hook may still finish requests
     * that make calls, so only the timeout for outgoing calls closes the clients. That also ends a hook that waits for
     * a call without a timeout.
     */
    private void onJvmShutdown(Runnable prepareForExit) {
        prepare();
        if (remainingCallsTimeout.isZero() || closing.hasStarted()) {
            close();
            return;
        }
        Tasks.scheduleWithRetry(calls.runtime().scheduler(), remainingCallsTimeout, () -> {
            remainingCallsTimeout = Duration.ZERO;
            closing.runOnce(this::closeAll, Duration.ZERO);
        });
        prepareForExit.run();
    }

    /** Returns false if calls outlast the timeout. */
    private boolean deregisterAndAwaitCalls() {
        CallDrain drain = new CallDrain(calls);
        registrations.close();
        TimeSource time = calls.runtime().time();
        Duration timeout = remainingCallsTimeout;
        long startNanos = time.nanoTime();
        boolean drained = drain.await(timeout);
        Duration remainingTime = timeout.minusNanos(time.nanoTime() - startNanos);
        remainingCallsTimeout = remainingTime.isNegative() ? Duration.ZERO : remainingTime;
        return drained;
    }

    private void closeAll() {
        if (!deregisterAndAwaitCalls() && !callsTimeout.isZero()) {
            LOG.warn(
                    "Cancelling outgoing calls that are still running {} after this process deregistered."
                            + " Next: set call timeouts, close all responses, or raise outgoingCallsTimeout.",
                    DurationFormat.of(callsTimeout));
        }
        closeComponents.run();
        changeHook(Runtime.getRuntime()::removeShutdownHook); // Until now, the hook has kept the JVM from exiting.
    }
}
