package io.rollcall.internal.health;

import io.rollcall.internal.DurationChecks;
import java.time.Duration;

/**
 * The timing and thresholds of health checks.
 *
 * @param interval the time between the starts of two runs of a check
 * @param timeout the time after which a run is interrupted and counts as failed
 * @param rise the number of consecutive successes that mark a check as up
 * @param fall the number of consecutive failures that mark a check as down
 */
public record HealthConfig(Duration interval, Duration timeout, int rise, int fall) {
    private static final HealthConfig DEFAULTS = new HealthConfig(Duration.ofSeconds(5), Duration.ofSeconds(1), 2, 3);

    /**
     * Validates the values.
     *
     * @throws IllegalArgumentException if a value is not positive
     */
    public HealthConfig {
        DurationChecks.requirePositive("healthCheckInterval", interval);
        DurationChecks.requirePositive("healthCheckTimeout", timeout);
        if (rise < 1 || fall < 1) {
            throw new IllegalArgumentException(
                    "healthCheckThresholds: " + rise + ", " + fall + " (expected: both >= 1)");
        }
    }

    /**
     * Returns the default settings: a 5 s interval and a 1 s timeout. By default, 2 consecutive successes mark a check
     * as up, and 3 consecutive failures mark it as down.
     */
    public static HealthConfig defaults() {
        return DEFAULTS;
    }

    public HealthConfig interval(Duration newInterval) {
        return new HealthConfig(newInterval, timeout, rise, fall);
    }

    public HealthConfig timeout(Duration newTimeout) {
        return new HealthConfig(interval, newTimeout, rise, fall);
    }

    public HealthConfig thresholds(int newRise, int newFall) {
        return new HealthConfig(interval, timeout, newRise, newFall);
    }
}
