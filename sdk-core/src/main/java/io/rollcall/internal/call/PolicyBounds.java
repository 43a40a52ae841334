package io.rollcall.internal.call;

import io.rollcall.call.Deadline;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The time limits for calls of clients whose own limits are unknown. Threadsafe. */
public final class PolicyBounds implements CallBounds {
    private final ServicePolicy policy;
    private final TimeLimit limit;
    private final TimeSource time;
    private final long startNanos;

    public PolicyBounds(ServicePolicy policy, TimeSource time) {
        this.policy = policy;
        this.limit = TimeLimit.of(policy.timeout(), Deadline.current());
        this.time = time;
        this.startNanos = time.nanoTime();
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public TimeLimit limit() {
        return limit;
    }

    @Override
    public boolean isMissed() {
        Duration left = left();
        return left != null && (left.isZero() || left.isNegative());
    }

    @Override
    public boolean hasRoomFor(Duration wait) {
        Duration left = left();
        return left == null || wait.compareTo(left) < 0;
    }

    /** The time left for the whole call, or null without a limit; not positive if it is over. */
    public @Nullable Duration left() {
        Duration bound = limit.bound();
        return bound == null ? null : bound.minusNanos(time.nanoTime() - startNanos);
    }

    @Override
    public @Nullable Duration attemptTimeout() {
        Duration left = left();
        Duration each = policy.attemptTimeout();
        if (left == null || (each != null && each.compareTo(left) < 0)) {
            return each;
        }
        return left.isNegative() ? Duration.ZERO : left;
    }
}
