package io.rollcall.internal.registry.guard;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.time.TimeSource;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;

/** Monotonic time as the {@link Clock} that resilience4j needs, so that steps of the wall clock affect no breaker. */
public final class MonotonicClock {
    private MonotonicClock() {}

    /** Makes a breaker use {@code time}. With resilience4j 2.2, the wall clock still decides how long it stays open. */
    public static CircuitBreakerConfig.Builder applyTo(CircuitBreakerConfig.Builder config, TimeSource time) {
        config.currentTimestampFunction(clock -> time.nanoTime(), TimeUnit.NANOSECONDS);
        try {
            return config.clock(of(time));
        } catch (NoSuchMethodError beforeVersion23) {
            return config;
        }
    }

    /** A clock that starts at the epoch. */
    private static Clock of(TimeSource time) {
        long start = time.nanoTime();
        InstantSource monotonic = () -> Instant.EPOCH.plusNanos(time.nanoTime() - start);
        return monotonic.withZone(ZoneOffset.UTC);
    }
}
