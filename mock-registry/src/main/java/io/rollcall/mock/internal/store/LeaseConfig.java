package io.rollcall.mock.internal.store;

import io.rollcall.mock.internal.check.Require;
import java.time.Duration;

/**
 * The timing settings for leases.
 *
 * @param ttl how long a lease lasts without a heartbeat
 * @param heartbeat the heartbeat interval for clients, which must be shorter than the TTL
 * @param sweep the interval between scans for expired leases
 * @param preservation the maximum duration of self-preservation, or zero to disable it
 */
public record LeaseConfig(Duration ttl, Duration heartbeat, Duration sweep, Duration preservation) {

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if an interval is below 1 ms, or the heartbeat interval is not shorter than the
     *     TTL
     */
    public LeaseConfig {
        requireAtLeastOneMilli("ttl", ttl);
        requireAtLeastOneMilli("heartbeat", heartbeat);
        requireAtLeastOneMilli("sweepInterval", sweep);
        Require.that(!preservation.isNegative(), "selfPreservation", preservation, "at least 0");
        Require.that(
                heartbeat.compareTo(ttl) < 0,
                "heartbeat",
                heartbeat,
                "shorter than the ttl " + Require.formatValue(ttl));
    }

    /**
     * Returns how long a lease may go without a heartbeat before it counts as late. The threshold is halfway between
     * the heartbeat interval and the TTL.
     */
    Duration lateThreshold() {
        return heartbeat.plus(ttl.minus(heartbeat).dividedBy(2));
    }

    /**
     * Returns the longest normal time between two scans for expired leases. If more time passes between two scans, the
     * registry assumes that its process was paused. A shorter pause is harmless, because it is too short to expire the
     * lease of a healthy client.
     */
    Duration maxSweepGap() {
        return sweep.plus(ttl.minus(heartbeat).dividedBy(2));
    }

    private static void requireAtLeastOneMilli(String name, Duration duration) {
        Require.that(duration.compareTo(Duration.ofMillis(1)) >= 0, name, duration, "at least 1 ms");
    }
}
