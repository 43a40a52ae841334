package io.rollcall.internal.call;

import io.rollcall.call.Deadline;
import io.rollcall.http.ServiceCallException.Reason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How much longer a call may wait for its response headers: the rest of its timeout, or the time until the deadline of
 * the request being served, whichever is shorter. Immutable.
 *
 * @param bound the remaining time, zero if it is over, or null for no limit
 * @param timeout the configured timeout if that sets the bound, or null if the deadline does
 * @param isTooShort whether an instance that exceeds the bound is not at fault, because it had less than half of the
 *     configured timeout, or less than a second if there is none
 */
public record TimeLimit(@Nullable Duration bound, @Nullable Duration timeout, boolean isTooShort) {
    private static final Duration ENOUGH = Duration.ofSeconds(1);

    /** Returns the limit of a call that starts now. */
    public static TimeLimit of(@Nullable Duration timeout, Deadline served) {
        return of(timeout, 0, served);
    }

    /** Returns the limit of a call that started {@code elapsedNanos} ago. */
    public static TimeLimit of(@Nullable Duration timeout, long elapsedNanos, Deadline served) {
        Duration untilDeadline = served.left();
        Duration rest = timeout == null ? null : Duration.ofNanos(Math.max(0, timeout.toNanos() - elapsedNanos));
        boolean deadlineFirst = untilDeadline != null && (rest == null || untilDeadline.compareTo(rest) < 0);
        Duration bound = deadlineFirst ? untilDeadline : rest;
        boolean tooShort = bound != null && bound.compareTo(enough(timeout)) < 0;
        return new TimeLimit(bound, deadlineFirst ? null : timeout, tooShort);
    }

    /** Returns how much time an instance must have had before a timeout counts against it. */
    static Duration enough(@Nullable Duration timeout) {
        return timeout == null ? ENOUGH : timeout.dividedBy(2);
    }

    public boolean isOver() {
        return bound != null && bound.isZero();
    }

    /** Returns the reason of a call that reached this limit. */
    public Reason reason() {
        return timeout == null ? Reason.DEADLINE_EXCEEDED : Reason.TIMEOUT;
    }

    /** Describes a call that reached this limit, for messages. */
    public String describe() {
        return timeout == null
                ? "the deadline of the request being served has passed"
                : "the timeout of " + timeout + " has expired";
    }
}
