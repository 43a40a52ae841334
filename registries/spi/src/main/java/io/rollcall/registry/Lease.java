package io.rollcall.registry;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import io.rollcall.model.Experimental;
import io.rollcall.model.InstanceStatus;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The time to live (TTL) of a registration, and the interval at which the registration must be renewed.
 *
 * <p>The constructor throws {@link IllegalArgumentException} unless {@code 0 < heartbeat < ttl}.
 *
 * @param ttl the time without a renewal after which the registry removes the instance
 * @param heartbeat the interval at which the registry expects renewals, which must be shorter than the TTL
 * @param operatorStatus the status override that an operator has set in the registry, or null if there is no override
 * @since 0.1
 */
@Experimental
public record Lease(
        Duration ttl, Duration heartbeat, @Nullable InstanceStatus operatorStatus) {

    public Lease {
        if (heartbeat.isNegative() || heartbeat.isZero() || heartbeat.compareTo(ttl) >= 0) {
            throw new IllegalArgumentException("heartbeat: " + DurationFormat.of(heartbeat) + ", ttl: "
                    + DurationFormat.of(ttl) + " (expected: 0 < heartbeat < ttl)");
        }
    }

    /** Creates a lease without a status override. */
    public Lease(Duration ttl, Duration heartbeat) {
        this(ttl, heartbeat, null);
    }
}
