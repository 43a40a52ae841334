package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.strategy.FinishedCall;
import io.rollcall.model.LoadReport;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An instance chosen for one call, until the call's outcome is reported. The call counts as in flight until then. Only
 * the first outcome counts; a selection closed without one counts as failed. Use it if you make the calls yourself; the
 * balanced HTTP clients do all of this.
 *
 * <pre>{@code
 * try (Selection selection = balancer.select(RequestContext.keyed(userId))) {
 *     call(selection.instance());
 *     selection.succeeded();
 * }
 * }</pre>
 *
 * <p>A call whose response has a body is reported in two steps: {@link #responded} when the response begins, which
 * gives outcome and latency, and {@link #close()} when its body is complete. Until then the call is in flight.
 *
 * <p>Threadsafe: the outcome may be reported on any thread.
 *
 * @since 0.1
 */
public sealed class Selection implements AutoCloseable {
    private static final Object ENDED = new Object();
    private static final VarHandle STATE;

    static {
        try {
            STATE = MethodHandles.lookup().findVarHandle(Selection.class, "state", Object.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final LoadBalancer balancer;
    private final TrackedCandidate candidate;
    private final RequestContext request;
    private final @Nullable Selection before;

    /** Null while there is no outcome, the outcome while the call goes on after that, and ENDED when it is over. */
    @SuppressWarnings("unused") // written through STATE
    private volatile @Nullable Object state;

    Selection(LoadBalancer balancer, TrackedCandidate candidate, RequestContext request, @Nullable Selection before) {
        this.balancer = balancer;
        this.candidate = candidate;
        this.request = request;
        this.before = before;
    }

    /** The instance to call. */
    public ServiceInstance instance() {
        return candidate.instance();
    }

    /** The call succeeded. */
    public void succeeded() {
        complete(Outcome.SUCCESS);
    }

    /** The call failed without a response. */
    public void failed() {
        complete(Outcome.CONNECTION_ERROR);
    }

    /**
     * Whether no connection could be made to the instance when that was last tried. It is still selected if the same is
     * true of all others.
     */
    public boolean isUnreachable() {
        return candidate.isUnreachable();
    }

    /**
     * Reports the call's outcome, and ends it. After a {@linkplain #responded response} that succeeded, only a failure
     * changes the outcome: the body broke. If the call has ended, only {@link Outcome#UNREACHABLE} has an effect, on
     * the instance: a probe may find that out later.
     */
    public void complete(Outcome outcome) {
        if (outcome == Outcome.UNREACHABLE) {
            balancer.feedback().unreachable(candidate, "no connection could be made");
        }
        if (isOver()) {
            return;
        }
        Object known = STATE.getAndSet(this, ENDED);
        if (known == null) {
            balancer.feedback().finished(this, outcome);
        } else if (known instanceof Outcome response) {
            balancer.feedback().ended(this, response, outcome);
        }
    }

    /**
     * Reports that the response began, and the outcome that it gives. The call stays in flight until it is
     * {@linkplain #close() closed}. Does nothing if an outcome was reported before.
     */
    public void responded(Outcome outcome) {
        if (STATE.compareAndSet(this, null, outcome)) {
            balancer.feedback().responded(this, outcome);
        }
    }

    /**
     * Reports bytes that the call has sent or received since the last report, for
     * {@link io.rollcall.loadbalancer.event.LoadBalancerListener#onTransferred}. Changes no balance.
     */
    public void transferred(long bytes) {
        if (bytes > 0) {
            balancer.feedback().transferred(candidate, bytes);
        }
    }

    /**
     * Reports the load that the instance stated: the requests that it has in flight from all its callers. Strategies
     * that compare loads use it for a second.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public void reportedLoad(int requestsInFlight) {
        balancer.feedback().reported(candidate, requestsInFlight);
    }

    /**
     * Reports what the instance stated of its load, for {@linkplain io.rollcall.loadbalancer.policy.LoadWeights weights
     * by load}.
     */
    public void reportedLoad(LoadReport report) {
        balancer.feedback().reported(candidate, report);
    }

    /**
     * Reports that the instance asked for no calls for {@code wait}, by the header {@code Retry-After}; before the
     * outcome {@link Outcome#OVERLOADED}. That is respected if the instance refuses nearly all calls and others do not,
     * for at most five minutes.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public void reportedWait(Duration wait) {
        if (wait.isNegative()) {
            throw new IllegalArgumentException("wait: " + wait + " (expected: 0 or more)");
        }
        balancer.feedback().reportedWait(this, wait);
    }

    /**
     * Whether requests like this one fail at all instances, so that another attempt is in vain: a path is broken, or a
     * quota of the caller or of a user is spent. Every few seconds this is false for a moment, so that a recovery is
     * seen.
     */
    public boolean isFailingEverywhere() {
        return balancer.feedback().isFailingEverywhere(request);
    }

    /**
     * Selects another instance for the same request, one that was not tried before; empty if all eligible instances
     * were tried. Instances of the same destination come first, then those of the route's fallbacks, and ejected
     * instances last. The outcome of this selection must still be reported.
     */
    public Optional<Selection> next() {
        return balancer.selectNext(this);
    }

    /** Selects the same instance again for the same request, for example after its {@code Retry-After}. */
    public Selection again() {
        return balancer.selectAgain(this);
    }

    /** Ejects the instance for 30 seconds, whatever its health score, unless it is the only one. */
    public void eject(String reason) {
        balancer.feedback().eject(candidate, reason);
    }

    /**
     * The client's own state for the instance, such as a circuit breaker. It is created by {@code initial} if there is
     * none of this type yet, and dropped with the instance.
     */
    public <T> T memory(Class<T> type, Supplier<T> initial) {
        return candidate.stats().ofClient(type, initial);
    }

    /** How many instances were selected for this request, including this one. */
    public int attempt() {
        return before == null ? 1 : before.attempt() + 1;
    }

    /** Ends the call. It counts as failed if no outcome was reported. */
    @Override
    public void close() {
        complete(state instanceof Outcome response ? response : Outcome.CONNECTION_ERROR);
    }

    RequestContext request() {
        return request;
    }

    TrackedCandidate candidate() {
        return candidate;
    }

    private boolean isOver() {
        return state == ENDED;
    }

    boolean tried(String instanceId) {
        for (Selection s = this; s != null; s = s.before) {
            if (s.instance().id().equals(instanceId)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return "Selection[" + instance() + ", attempt " + attempt() + "]";
    }

    /**
     * A selection whose latency is measured, and the finished call that the strategy receives: one object, to reduce
     * garbage.
     *
     * <p><em>Concurrency:</em> the outcome is written and read by the one thread whose outcome counts.
     */
    static final class Timed extends Selection implements FinishedCall {
        private final long startNanos;
        private long endNanos;
        private Outcome outcome = Outcome.CANCELLED;

        Timed(
                LoadBalancer balancer,
                TrackedCandidate candidate,
                RequestContext request,
                @Nullable Selection before,
                long startNanos) {
            super(balancer, candidate, request, before);
            this.startNanos = startNanos;
        }

        void finished(Outcome how, long now) {
            outcome = how;
            endNanos = now;
        }

        @Override
        public TrackedCandidate candidate() {
            return super.candidate();
        }

        @Override
        public RequestContext request() {
            return super.request();
        }

        @Override
        public Outcome outcome() {
            return outcome;
        }

        @Override
        public long latencyNanos() {
            return endNanos - startNanos;
        }

        @Override
        public long endNanos() {
            return endNanos;
        }
    }
}
