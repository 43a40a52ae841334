package io.rollcall.internal.lease;

import io.rollcall.loadbalancer.internal.retry.Backoff;
import io.rollcall.random.Randomness;
import io.rollcall.registry.Lease;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Computes the delays between lease requests. Heartbeats have a jitter of ±10%. Failed requests use exponential backoff
 * with full jitter. The backoff is capped at a third of the TTL, so that two retries fit in before the lease expires.
 * This class is immutable.
 */
record LeaseTiming(Randomness randomness, @Nullable Duration heartbeat) {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(30);
    private static final Duration FIRST_BACKOFF = Duration.ofMillis(250);
    private static final Backoff TURN_BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));
    private static final Backoff REMOVAL_BACKOFF = new Backoff(FIRST_BACKOFF, Duration.ofSeconds(1));

    long untilNextHeartbeat(Lease lease) {
        return Math.round(period(lease) * (0.9 + 0.2 * randomness.nextDouble()));
    }

    /** Returns the shortest time between two heartbeats. */
    long shortestHeartbeat(@Nullable Lease lease) {
        return Math.round(0.9 * period(lease == null ? LeaseRequest.UNLISTED : lease));
    }

    private long period(Lease lease) {
        long configured = (heartbeat == null ? lease.heartbeat() : heartbeat).toNanos();
        return Math.min(configured, lease.ttl().toNanos() / 2);
    }

    /**
     * Returns the delay before a failed request is retried. If the registry has not granted a lease yet and the user
     * has configured a heartbeat interval, the delay never exceeds that interval.
     *
     * @param failures the number of consecutive failures, at least 1
     */
    long untilNextAttempt(int failures, @Nullable Lease lease) {
        long max = maxBackoff(lease);
        long bound = lease == null && heartbeat != null ? Math.min(max, heartbeat.toNanos()) : max;
        return new Backoff(FIRST_BACKOFF, Duration.ofNanos(bound)).fullJitterNanos(failures, randomness);
    }

    /** Returns the backoff after an unexpected exception. The backoff is at least one second. */
    long untilNextTurn(int failures) {
        return TURN_BACKOFF.equalJitterNanos(failures, randomness);
    }

    long untilNextRemoval(int failures) {
        return REMOVAL_BACKOFF.fullJitterNanos(failures, randomness);
    }

    static long ttl(@Nullable Lease lease) {
        return (lease == null ? DEFAULT_TTL : lease.ttl()).toNanos();
    }

    static long maxBackoff(@Nullable Lease lease) {
        return ttl(lease) / 3;
    }
}
