package io.rollcall.internal.registry.guard;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.time.TimeSource;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;

/**
 * Adapts monotonic time to the {@link Clock} that resilience4j needs, so that wall-clock jumps do not affect circuit
 * breakers.
 */
public final class MonotonicClock {
    private MonotonicClock() {}

    /**
     * Configures a circuit breaker to use {@code time}. Version 2.2 of resilience4j does not accept a custom clock, so
     * it still uses the wall clock to decide how long a breaker stays open.
     */
    public static CircuitBreakerConfig.Builder applyTo(CircuitBreakerConfig.Builder config, TimeSource time) {
        config.currentTimestampFunction(clock -> time.nanoTime(), TimeUnit.NANOSECONDS);
        try {
            return config.clock(of(time));
        } catch (NoSuchMethodError beforeVersion23) {
            return config;
        }
    }

    /** Returns a monotonic clock that starts at the epoch. */
    private static Clock of(TimeSource time) {
        long startNanos = time.nanoTime();
        InstantSource source = () -> Instant.EPOCH.plusNanos(time.nanoTime() - startNanos);
        return source.withZone(ZoneOffset.UTC);
    }
}
