package io.rollcall.internal.call;

import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallRequest;
import io.rollcall.call.Deadline;
import io.rollcall.call.ObservedAttempt;
import io.rollcall.call.ObservedCall;
import io.rollcall.event.CallAttemptEvent.Kind;
import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state that all attempts of one call share, for any client: the request, the service's balancer, the policy in
 * force when the call began, and the attempts so far.
 *
 * <p><em>Concurrency:</em> threadsafe, for hedges begin on other threads.
 */
public final class CallState {
    private static final AtomicIntegerFieldUpdater<CallState> ATTEMPTS =
            AtomicIntegerFieldUpdater.newUpdater(CallState.class, "attempts");

    private final LoadBalancer balancer;
    private final CallRequest request;
    private final CallEnvironment calls;
    private final CallBounds bounds;
    private final CallHistory history;
    private final @Nullable ObservedCall observed;
    private final ServicePolicy policy;
    private final Admission admission;
    private final boolean timed;
    private volatile int attempts;
    private volatile @Nullable Selection last;
    private volatile boolean queuedTooLong;

    /** @param observed receives the attempts and the end, or null */
    public CallState(
            LoadBalancer balancer,
            CallRequest request,
            CallEnvironment calls,
            CallBounds bounds,
            CallHistory history,
            @Nullable ObservedCall observed) {
        this.balancer = balancer;
        this.request = request;
        this.calls = calls;
        this.bounds = bounds;
        this.history = history;
        this.observed = observed;
        this.policy = balancer.policy();
        this.admission = new Admission(this);
        this.timed = calls.config().attempts() != null
                || calls.config().circuitBreaker() != null
                || policy.hedging().percentile() > 0;
    }

    public CallRequest request() {
        return request;
    }

    public LoadBalancer balancer() {
        return balancer;
    }

    public ServicePolicy policy() {
        return policy;
    }

    public Admission admission() {
        return admission;
    }

    /** Records that the call's wait in the queue of its bulkhead ends now. */
    public void dequeued() {
        queuedTooLong = !bounds.hasRoomFor(TimeLimit.enough(policy.timeout()));
    }

    /** Returns whether a deadline or a queue left so little time that a timeout is not the instance's fault. */
    public boolean hadTooLittleTime() {
        return queuedTooLong || bounds.limit().isTooShort();
    }

    /** Creates the exception for this call, which fails now because of {@code why}. */
    public ServiceCallException failure(Reason reason, String why, @Nullable Throwable cause) {
        return history.failure(balancer.service(), reason, summary(why), cause);
    }

    /** Creates the exception for this call, which has reached its timeout or deadline. */
    public IOException timedOut(@Nullable Throwable cause) {
        TimeLimit limit = bounds.limit();
        return CallHistory.asTimeout(failure(limit.reason(), limit.describe(), cause));
    }

    /**
     * Creates the exception for this call, whose {@code last} attempt got no response. After a timeout, it is a
     * {@link SocketTimeoutException} that is caused by the {@link ServiceCallException}.
     *
     * @param why why there is no further attempt
     */
    public IOException failure(AttemptResult last, String why) {
        ServiceCallException failure = failure(reason(last), why, last.failure());
        return isTimeout(last) ? CallHistory.asTimeout(failure) : failure;
    }

    /**
     * Attaches this call's exception to the exception of the {@code last} attempt, as a suppressed one. Returns false
     * if that exception accepts none, like Netty's timeouts.
     */
    boolean attachFailure(AttemptResult last, String why) {
        Throwable carrier = last.failure();
        ServiceCallException failure = history.failure(balancer.service(), reason(last), summary(why), null, carrier);
        carrier.addSuppressed(failure);
        return List.of(carrier.getSuppressed()).contains(failure);
    }

    private String summary(String why) {
        return request + " got no response from " + balancer.service() + ": " + why;
    }

    private boolean isTimeout(AttemptResult last) {
        return bounds.isMissed() || ConnectionFailures.isTimeout(last);
    }

    private Reason reason(AttemptResult last) {
        if (bounds.isMissed()) {
            return bounds.limit().reason();
        }
        // A connection failure counts as BROKEN if it may have followed a redirect.
        AttemptFailure failure = last.kindOfFailure();
        boolean unconnected =
                failure == AttemptFailure.BROKEN && ConnectionFailures.of(last.failure()) == AttemptFailure.NOT_SENT;
        return unconnected ? Reason.CONNECT_FAILED : ConnectionFailures.reason(failure);
    }

    /** Returns the results of the attempts so far, without those before a redirect. */
    List<AttemptResult> results() {
        return history.attempts().stream()
                .filter(attempt -> attempt.belongsTo(this))
                .map(AttemptReport::result)
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Returns the {@code Retry-After} that the call's response should have instead of its own, because {@code last} is
     * overloaded and another instance asked for a shorter delay. Returns null to keep the response's own value.
     */
    public @Nullable String shorterRetryAfter(AttemptResult last) {
        if (!last.hasResponse() || last.outcome() != Outcome.OVERLOADED) {
            return null;
        }
        Duration own = last.retryAfter();
        return results().stream()
                .map(AttemptResult::retryAfter)
                .filter(delay -> delay != null && (own == null || delay.compareTo(own) < 0))
                .min(Comparator.naturalOrder())
                .map(delay -> Long.toString(delay.plusMillis(999).toSeconds()))
                .orElse(null);
    }

    public CallEnvironment calls() {
        return calls;
    }

    CallBounds bounds() {
        return bounds;
    }

    /** Whether anything uses how long attempts take. */
    boolean isTimed() {
        return timed;
    }

    void recordLatency(long nanos) {
        if (policy.hedging().percentile() > 0) {
            balancer.latencies().record(nanos);
        }
    }

    /**
     * An attempt begins on the instance of {@code selection}.
     *
     * @param headers sets a header of its request; null if the SDK cannot change the request
     */
    public AttemptReport begin(Selection selection, Kind kind, @Nullable BiConsumer<String, String> headers) {
        calls.openResponses().endDropped();
        ATTEMPTS.incrementAndGet(this);
        last = selection;
        if (headers != null) {
            timeLeft().forEach(headers);
        }
        ObservedAttempt attempt =
                observed == null ? ObservedAttempt.IGNORED : observed.attempted(selection.instance(), kind, headers);
        AttemptReport report = new AttemptReport(this, selection, kind, attempt);
        history.add(report);
        return report;
    }

    /** The headers that tell the instance how long the attempt that begins now may take. */
    Map<String, String> timeLeft() {
        Duration left = calls.config().deadlineHeaders().isEmpty() ? null : bounds.attemptTimeout();
        if (left == null || LastingRequest.is(request.context()::attribute)) {
            return Map.of();
        }
        Map<String, String> headers = new HashMap<>();
        for (String name : calls.config().deadlineHeaders()) {
            Duration own = Deadline.received(request.context().attribute(name)).left();
            if (own == null || own.compareTo(left) > 0) {
                headers.put(name, Long.toString(Math.max(1, left.toMillis())));
            }
        }
        return headers;
    }

    /** The last attempt does not count as one: it was refused before it began. */
    void uncount() {
        ATTEMPTS.decrementAndGet(this);
    }

    /** The response began that is the call's. */
    public void responded(int status) {
        if (observed != null) {
            observed.responded(status);
        }
    }

    public void failed(Throwable cause) {
        if (observed != null) {
            observed.failed(cause);
        }
    }

    /** The call ends as {@code attempt} did. */
    void ended(AttemptResult attempt) {
        if (attempt.hasResponse()) {
            responded(attempt.status());
        } else {
            failed(attempt.failure());
        }
    }

    int attempts() {
        return attempts;
    }

    /** The newest selection for which an attempt was made: it knows all selections before it. */
    Selection last() {
        Selection newest = last;
        if (newest == null) {
            throw new IllegalStateException("There was no attempt yet.");
        }
        return newest;
    }
}
