package io.rollcall.internal.lease;

import io.rollcall.registry.Lease;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Limits the durations of a granted lease. An extreme value from the registry could cause an overflow, a busy loop, or
 * a lease that is never renewed.
 */
final class LeaseBounds {
    private static final Duration MIN_TTL = Duration.ofSeconds(1);
    private static final Duration MAX_TTL = Duration.ofHours(24);
    private static final Duration MIN_HEARTBEAT_INTERVAL = Duration.ofMillis(100);

    private LeaseBounds() {}

    /** Returns {@code lease} with its TTL and heartbeat interval clamped to the allowed range. */
    static Lease clamp(Lease lease) {
        Duration ttl = Collections.min(List.of(MAX_TTL, Collections.max(List.of(MIN_TTL, lease.ttl()))));
        Duration heartbeat = Collections.max(List.of(MIN_HEARTBEAT_INTERVAL, lease.heartbeat()));
        return new Lease(ttl, heartbeat.compareTo(ttl) < 0 ? heartbeat : ttl.dividedBy(3), lease.operatorStatus());
    }
}
