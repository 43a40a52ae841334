package io.rollcall.internal.call;

import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.random.Randomness;
import io.rollcall.time.Backoff;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Whether a call makes another attempt, on which instance, and after what wait. All retries and hedges of all clients
 * are decided here, by the same questions in this order:
 *
 * <ol>
 *   <li>What failed? A failure without a response is retried at once, unless the caller's own code threw it. A status
 *       in the {@linkplain RetryPolicy#statuses policy} that an instance sent is retried after a backoff, or at once if
 *       the instance {@linkplain Outcome#OVERLOADED refused} the request.
 *   <li>Is it safe to send the request again? Any request is, if the instance cannot have received all of it. If the
 *       instance refused to process it, also by 429 or a marked 503, any request with a replayable body is. After all
 *       other failures, only repeatable requests are: idempotent ones with a replayable body.
 *   <li>Does the policy allow another attempt? An attempt with a refused connection does not count, as long as another
 *       instance may be reachable.
 *   <li>Is there another instance? Without another instance, the same one is called again after a wait if it refused to
 *       process the request, or if it sent a status with a {@code Retry-After} that is short enough. This header only
 *       concerns the instance that sent it, so it does not delay calls to others.
 *   <li>Is there time left?
 *   <li>Is it in vain, because such requests {@linkplain Selection#isFailingEverywhere fail at all instances}? And does
 *       the service's retry budget permit it? This comes last, because the permission spends the budget. After an
 *       attempt without a connection, the budget does not matter: it prevents retries from multiplying the load of
 *       servers, and this attempt caused none.
 * </ol>
 *
 * <p>Before that, each client classifies its attempt with an {@link AttemptFailure}.
 *
 * @param next the instance of the next attempt, or null if the call ends; it must be used or released
 * @param delay how long to wait before that attempt
 * @param reason why a call without a response is not retried; null if the call has a response, or if the caller
 *     cancelled it or threw the exception
 */
public record RetryDecision(
        @Nullable Selection next, Duration delay, @Nullable String reason) {
    /** The reason if a request's body prevents a retry. */
    public static final String BODY_IS_CONSUMED = "the request's body cannot be replayed";

    private static final RetryDecision FINAL = new RetryDecision(null, Duration.ZERO, null);

    public static RetryDecision after(AttemptResult attempt, CallState call) {
        return attempt.hasResponse() ? afterResponse(attempt, call) : afterFailure(attempt, call);
    }

    private static RetryDecision afterFailure(AttemptResult attempt, CallState call) {
        if (call.bounds().isMissed()) {
            return fail(call.bounds().limit().describe());
        }
        if (call.bounds().isCancelled() || attempt.kindOfFailure() == AttemptFailure.CALLER) {
            return FINAL;
        }
        String obstacle = obstacle(attempt.kindOfFailure(), call);
        if (obstacle != null) {
            return fail(obstacle);
        }
        boolean refused = call.policy().retry().isOn()
                && attempt.isUnconnected()
                && UnmadeConnection.isRefusal(attempt.failure());
        if (!refused && !hasAttemptsLeft(call)) {
            return tooManyAttempts(call);
        }
        Selection other = call.admission().other(call.last());
        if (other == null) {
            return attempt.kindOfFailure() == AttemptFailure.REFUSED
                    ? onSameInstance(attempt, call)
                    : fail("there is no other instance");
        }
        if (refused && !other.isUnreachable()) {
            call.uncount();
        } else if (!hasAttemptsLeft(call)) {
            call.admission().release(other);
            return tooManyAttempts(call);
        }
        return attempt.isUnconnected() || isGranted(other, attempt.kindOfFailure() != AttemptFailure.TIMED_OUT, call)
                ? new RetryDecision(other, Duration.ZERO, null)
                : fail(
                        attempt.selection().isFailingEverywhere()
                                ? "such requests fail at all instances"
                                : "the retry budget of the service is spent");
    }

    /** An instance may accept a refused request a little later, or over another connection. */
    private static RetryDecision onSameInstance(AttemptResult attempt, CallState call) {
        Duration wait = backoff(call);
        Selection again = call.bounds().hasRoomFor(wait) ? call.admission().again(attempt.selection()) : null;
        return again != null && isGranted(again, false, call)
                ? new RetryDecision(again, wait, null)
                : fail("there is no other instance");
    }

    private static RetryDecision tooManyAttempts(CallState call) {
        return fail("the limit of attempts (" + call.policy().retry().attempts() + ") is reached");
    }

    private static RetryDecision afterResponse(AttemptResult attempt, CallState call) {
        RetryPolicy policy = call.policy().retry();
        if (!isRetryable(attempt, policy) || !isRepeatable(attempt, call) || !hasAttemptsLeft(call)) {
            return FINAL;
        }
        boolean overloaded = attempt.outcome() == Outcome.OVERLOADED;
        Selection other = call.admission().other(call.last());
        Duration wait = other == null ? waitForSame(attempt) : overloaded ? Duration.ZERO : backoff(call);
        if (wait == null || (other == null && wait.compareTo(policy.maxRetryAfter()) > 0)) {
            return FINAL;
        }
        Selection next = other != null ? other : call.admission().again(attempt.selection());
        if (next == null) {
            return FINAL;
        }
        if (!call.bounds().hasRoomFor(wait)) {
            call.admission().release(next);
            return FINAL;
        }
        return isGranted(next, overloaded, call) ? new RetryDecision(next, wait, null) : FINAL;
    }

    /** How long to wait before the same instance is called again, or null if it must not be: a quota is spent. */
    private static @Nullable Duration waitForSame(AttemptResult attempt) {
        return attempt.status() < AttemptResult.SERVER_ERRORS ? null : attempt.retryAfter();
    }

    private static boolean isRepeatable(AttemptResult attempt, CallState call) {
        return isRepeatable(call.request())
                || !attempt.isSent()
                || (attempt.isRefused() && call.request().isReplayable());
    }

    /** Whether a second instance gets the same request, because {@code first} takes long. */
    public static RetryDecision hedge(Selection first, CallState call) {
        Selection other = hasAttemptsLeft(call) ? call.admission().other(first) : null;
        return other != null && isGranted(other, false, call) ? new RetryDecision(other, Duration.ZERO, null) : FINAL;
    }

    public static boolean isHedged(CallRequest request, ServicePolicy policy) {
        return policy.hedging().isOn() && isRepeatable(request);
    }

    /** Whether the response of {@code attempt} asks for another one. Only one that an instance sent does. */
    public static boolean isRetryable(AttemptResult attempt, RetryPolicy policy) {
        return attempt.isFromInstance() && policy.statuses().contains(attempt.status());
    }

    /** Returns why the request must not be retried after {@code failure}, or null if it may be. */
    private static @Nullable String obstacle(AttemptFailure failure, CallState call) {
        if (failure == AttemptFailure.NOT_SENT) {
            return null;
        }
        if (failure == AttemptFailure.INVALID) {
            return "an invalid response is not retried";
        }
        if (failure != AttemptFailure.REFUSED && !call.request().isIdempotent()) {
            return "the request is not idempotent, so it is not retried";
        }
        if (failure == AttemptFailure.TIMED_OUT && !call.policy().retry().onTimeout()) {
            return "retries after a timeout are disabled";
        }
        return call.request().isReplayable() ? null : BODY_IS_CONSUMED;
    }

    static boolean isRepeatable(CallRequest request) {
        return request.isIdempotent() && request.isReplayable();
    }

    private static boolean hasAttemptsLeft(CallState call) {
        return call.attempts() < call.policy().retry().attempts();
    }

    private static boolean isGranted(Selection next, boolean burst, CallState call) {
        boolean granted =
                !next.isFailingEverywhere() && call.balancer().retryBudget().acquire(burst);
        if (!granted) {
            call.admission().release(next);
        }
        return granted;
    }

    private static Duration backoff(CallState call) {
        RetryPolicy policy = call.policy().retry();
        Backoff backoff = new Backoff(policy.backoffBase(), policy.backoffMax());
        Randomness randomness = call.calls().runtime().randomness();
        return Duration.ofNanos(backoff.equalJitterNanos(call.results().size(), randomness));
    }

    private static RetryDecision fail(String reason) {
        return new RetryDecision(null, Duration.ZERO, reason);
    }
}
