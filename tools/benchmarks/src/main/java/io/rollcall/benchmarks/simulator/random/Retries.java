package io.rollcall.benchmarks.simulator.random;

import io.rollcall.loadbalancer.internal.retry.Backoff;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.model.Outcome;
import io.rollcall.random.Randomness;
import org.jspecify.annotations.Nullable;

/**
 * The SDK's retry rules with the default policy, as docs/guides/retries.md describes them. The simulated servers never
 * send {@code X-Rollcall-Refused}, so a non-idempotent request is retried only after a refused connection.
 */
record Retries(boolean idempotent, Randomness randomness) {
    private static final RetryPolicy POLICY = RetryPolicy.defaults();
    private static final Backoff BACKOFF = new Backoff(POLICY.backoffBase(), POLICY.backoffMax());

    boolean isRetryable(int status) {
        boolean timedOut = status == Attempt.TIMED_OUT && POLICY.onTimeout();
        return status == Attempt.REFUSED
                || (idempotent && (timedOut || POLICY.statuses().contains(status)));
    }

    /** Returns the retry after an attempt that ended with {@code status}, or null if there is no retry. */
    @Nullable
    Attempt after(Call call, int status) {
        if (status == Attempt.REFUSED) {
            return afterRefusedConnection(call);
        }
        return isRetryable(status) ? withinBudget(call, isOverload(status)) : null;
    }

    /** Returns a second attempt for a slow call, or null if none is allowed. */
    @Nullable
    Attempt hedge(Call call) {
        return withinBudget(call, false);
    }

    long delayNanos(Call call, int status) {
        boolean isResponse = status > 0;
        return isResponse && !isOverload(status) ? BACKOFF.equalJitterNanos(call.attempts.size(), randomness) : 0;
    }

    private static @Nullable Attempt afterRefusedConnection(Call call) {
        Attempt next = call.caller.next(call);
        if (next == null) {
            return null;
        }
        if (next.selection == null || !next.selection.isUnreachable()) {
            call.uncounted++;
        }
        return releasedUnless(hasAttemptsLeft(call), next);
    }

    private static @Nullable Attempt withinBudget(Call call, boolean burst) {
        Attempt next = hasAttemptsLeft(call) ? call.caller.next(call) : null;
        if (next == null) {
            return null;
        }
        boolean isFutile = next.selection != null && next.selection.isFailingEverywhere();
        return releasedUnless(!isFutile && call.caller.balancer.retryBudget().acquire(burst), next);
    }

    private static @Nullable Attempt releasedUnless(boolean allowed, Attempt attempt) {
        if (allowed) {
            return attempt;
        }
        attempt.call.caller.end(attempt, Outcome.CANCELLED);
        return null;
    }

    private static boolean hasAttemptsLeft(Call call) {
        return call.attempts.size() - call.uncounted < POLICY.attempts();
    }

    private static boolean isOverload(int status) {
        return Outcome.ofStatus(status) == Outcome.OVERLOADED;
    }
}
