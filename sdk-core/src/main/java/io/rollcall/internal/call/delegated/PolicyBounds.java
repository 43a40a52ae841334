package io.rollcall.internal.call.delegated;

import io.rollcall.call.Deadline;
import io.rollcall.internal.call.CallBounds;
import io.rollcall.internal.call.TimeLimit;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The time limits of a call that is sent by the application's own client. Rollcall does not know the timeouts of that
 * client, so only the policy and the deadline apply. This class is thread-safe.
 */
final class PolicyBounds implements CallBounds {
    private final TimeLimit limit;
    private final TimeSource time;
    private final long startNanos;

    PolicyBounds(ServicePolicy policy, TimeSource time) {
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
    public boolean isExpired() {
        Duration timeLeft = timeLeft();
        return timeLeft != null && (timeLeft.isZero() || timeLeft.isNegative());
    }

    @Override
    public @Nullable Duration timeLeft() {
        Duration totalTime = limit.timeLeft();
        return totalTime == null ? null : totalTime.minusNanos(time.nanoTime() - startNanos);
    }
}
