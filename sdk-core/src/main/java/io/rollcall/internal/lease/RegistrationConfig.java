package io.rollcall.internal.lease;

import io.rollcall.internal.DurationChecks;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings for renewing and closing registrations.
 *
 * @param heartbeat the renewal interval, or null to use the interval from the lease. It is capped at half the TTL.
 * @param drainDelay how long a closing instance stays registered as DRAINING, so that callers can stop using it
 * @param closeTimeout how long deregistration is retried after the drain delay
 * @param failFast whether registering throws an exception if the first registration fails
 */
public record RegistrationConfig(
        @Nullable Duration heartbeat, Duration drainDelay, Duration closeTimeout, boolean failFast) {
    private static final Duration DEFAULT_DRAIN_DELAY = Duration.ofSeconds(1);
    private static final Duration DEFAULT_CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Validates the durations.
     *
     * @throws IllegalArgumentException if the heartbeat or the close timeout is not positive, or the drain delay is
     *     negative
     */
    public RegistrationConfig {
        if (heartbeat != null) {
            DurationChecks.requirePositive("heartbeat", heartbeat);
        }
        DurationChecks.requireNonNegative("drainDelay", drainDelay);
        DurationChecks.requirePositive("closeTimeout", closeTimeout);
    }

    /** Returns the maximum time that closing a registration may take. */
    Duration maxCloseDuration() {
        return drainDelay.plus(closeTimeout).plusSeconds(1);
    }

    /** Returns a copy with fail-fast disabled. */
    public RegistrationConfig withoutFailFast() {
        return new RegistrationConfig(heartbeat, drainDelay, closeTimeout, false);
    }

    /**
     * Returns the default settings: a 1 s drain delay, a 5 s close timeout and no fail-fast. By default, the registry's
     * lease determines the heartbeat interval.
     */
    public static RegistrationConfig defaults() {
        return new RegistrationConfig(null, DEFAULT_DRAIN_DELAY, DEFAULT_CLOSE_TIMEOUT, false);
    }
}
