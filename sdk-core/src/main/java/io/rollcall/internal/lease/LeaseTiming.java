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
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(250);
    private static final Backoff LOOP_FAILURE_BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));
    private static final Backoff REMOVAL_BACKOFF = new Backoff(INITIAL_BACKOFF, Duration.ofSeconds(1));

    long heartbeatDelayNanos(Lease lease) {
        return Math.round(heartbeatIntervalNanos(lease) * (0.9 + 0.2 * randomness.nextDouble()));
    }

    /** Returns the shortest time between two heartbeats. */
    long minHeartbeatIntervalNanos(@Nullable Lease lease) {
        return Math.round(0.9 * heartbeatIntervalNanos(lease == null ? LeaseRequest.PLACEHOLDER_LEASE : lease));
    }

    private long heartbeatIntervalNanos(Lease lease) {
        long intervalNanos = (heartbeat == null ? lease.heartbeat() : heartbeat).toNanos();
        return Math.min(intervalNanos, lease.ttl().toNanos() / 2);
    }

    /**
     * Returns the delay before a failed request is retried. If the registry has not granted a lease yet and the user
     * has configured a heartbeat interval, the delay never exceeds that interval.
     *
     * @param failures the number of consecutive failures, at least 1
     */
    long retryDelayNanos(int failures, @Nullable Lease lease) {
        long maxNanos = maxBackoffNanos(lease);
        long capNanos = lease == null && heartbeat != null ? Math.min(maxNanos, heartbeat.toNanos()) : maxNanos;
        return new Backoff(INITIAL_BACKOFF, Duration.ofNanos(capNanos)).fullJitterNanos(failures, randomness);
    }

    /** Returns the backoff after an unexpected exception. The backoff is at least one second. */
    long loopFailureDelayNanos(int failures) {
        return LOOP_FAILURE_BACKOFF.equalJitterNanos(failures, randomness);
    }

    long removalRetryDelayNanos(int failures) {
        return REMOVAL_BACKOFF.fullJitterNanos(failures, randomness);
    }

    static long ttlNanos(@Nullable Lease lease) {
        return (lease == null ? DEFAULT_TTL : lease.ttl()).toNanos();
    }

    static long maxBackoffNanos(@Nullable Lease lease) {
        return ttlNanos(lease) / 3;
    }
}
