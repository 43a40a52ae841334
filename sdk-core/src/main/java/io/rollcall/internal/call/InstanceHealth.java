package io.rollcall.internal.call;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.internal.registry.guard.MonotonicClock;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one instance beyond the balancer's statistics: its circuit breaker, if there is one, and whether
 * connections can be made. Kept in the {@linkplain Selection#memory balancer's memory} of the instance, and dropped
 * with it.
 *
 * <p><em>Concurrency:</em> threadsafe, the breaker by resilience4j's own means; the probe in progress is guarded by
 * this object's monitor.
 */
final class InstanceHealth {
    private final @Nullable CircuitBreaker breaker;
    private volatile boolean opened;
    private CompletableFuture<Boolean> probe = CompletableFuture.completedFuture(true);
    private final AtomicInteger broken = new AtomicInteger();

    private InstanceHealth(CallEnvironment calls, ServiceInstance instance) {
        CircuitBreakers breakers = calls.config().circuitBreaker();
        CircuitBreakerConfig config = breakers == null ? null : breakers.config(instance.service());
        this.breaker = breakers == null || config == null
                ? null
                : breaker(breakers, config, calls.runtime().time(), instance);
    }

    static InstanceHealth of(Selection selection, CallEnvironment calls) {
        return selection.memory(InstanceHealth.class, () -> new InstanceHealth(calls, selection.instance()));
    }

    private CircuitBreaker breaker(
            CircuitBreakers breakers, CircuitBreakerConfig config, TimeSource time, ServiceInstance instance) {
        CircuitBreaker made = breakers.create(
                instance,
                MonotonicClock.applyTo(CircuitBreakerConfig.from(config), time).build());
        made.getEventPublisher()
                .onStateTransition(event -> opened = event.getStateTransition().getToState() == State.OPEN);
        return made;
    }

    /** Whether an attempt may be made now. Each true must be followed by {@link #report} or {@link #release}. */
    boolean permits() {
        return breaker == null || breaker.tryAcquirePermission();
    }

    /** The attempt that was permitted is not made. */
    void release() {
        if (breaker != null) {
            breaker.releasePermission();
        }
    }

    /** Records the outcome of an attempt; {@code failure} is why there is no response. */
    void report(Selection selection, Outcome outcome, long nanos, @Nullable Throwable failure) {
        if (breaker == null) {
            return;
        }
        if (outcome.isSuccess()) {
            breaker.onSuccess(nanos, TimeUnit.NANOSECONDS);
        } else if (outcome == Outcome.CANCELLED || outcome == Outcome.OVERLOADED) {
            breaker.releasePermission();
        } else {
            breaker.onError(nanos, TimeUnit.NANOSECONDS, failure == null ? status(selection, outcome) : failure);
        }
        if (opened) {
            opened = false;
            selection.eject("its circuit breaker opened");
        }
    }

    private static IOException status(Selection selection, Outcome outcome) {
        return new IOException("The response of " + selection.instance().id() + " was a " + outcome + ".");
    }

    void responded() {
        if (broken.get() != 0) {
            broken.set(0);
        }
    }

    /** A connection broke; returns how many did since the last response. */
    int broke() {
        return broken.incrementAndGet();
    }

    /**
     * Whether the instance can be connected to, by a probe on another thread. All callers meanwhile share its result.
     * True if probing is no longer possible.
     */
    synchronized CompletableFuture<Boolean> connects(BooleanSupplier how, Executor background) {
        if (probe.isDone()) {
            try {
                probe = CompletableFuture.supplyAsync(how::getAsBoolean, background)
                        .exceptionally(failed -> true);
            } catch (RejectedExecutionException | OutOfMemoryError e) { // The latter also without a free thread.
                probe = CompletableFuture.completedFuture(true);
            }
        }
        return probe;
    }
}
