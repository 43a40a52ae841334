package io.rollcall.internal.call;

import io.rollcall.call.ObservedAttempt;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.CallAttemptEvent.Kind;
import io.rollcall.http.LoadHeaders;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports how one attempt ended: to the balancer, to the instance's circuit breaker, to the latencies that hedges go
 * by, to the observers, and to the listener. Report one outcome for each attempt. Immutable.
 */
public final class AttemptReport {
    private final CallState call;
    private final Selection selection;
    private final Kind kind;
    private final ObservedAttempt observed;
    private final long startNanos;

    AttemptReport(CallState call, Selection selection, Kind kind, ObservedAttempt observed) {
        this.call = call;
        this.selection = selection;
        this.kind = kind;
        this.observed = observed;
        this.startNanos = call.isTimed() ? call.calls().runtime().time().nanoTime() : 0;
    }

    public Selection selection() {
        return selection;
    }

    /**
     * The response of {@code attempt} began; the attempt stays in flight.
     *
     * @param headers by name
     */
    public void responded(AttemptResult attempt, Function<String, @Nullable String> headers) {
        observed.responded(attempt.status());
        Outcome outcome = attempt.outcome();
        Duration wait = outcome == Outcome.OVERLOADED ? attempt.retryAfter() : null;
        if (wait != null) {
            selection.reportedWait(wait);
        }
        selection.responded(outcome);
        LoadHeaders.report(headers, selection);
        report(outcome, null);
    }

    public void ended(Outcome outcome, @Nullable Throwable failure) {
        observed.failed(outcome == Outcome.CANCELLED ? null : failure);
        selection.complete(outcome);
        report(outcome, failure);
    }

    /**
     * No connection was made. That may be slowness, unless it was refused; so the instance is probed.
     *
     * @param connects whether a connection can be made; called on another thread
     */
    public void unconnected(Probe connects, Throwable failure) {
        call.calls().probes().failed(selection.instance().service(), connects);
        if (UnmadeConnection.isRefusal(failure)) {
            ended(Outcome.CONNECTION_REFUSED, failure);
            return;
        }
        ended(Outcome.CONNECTION_ERROR, failure);
        health().connects(connects, call.calls().background()).thenAccept(connected -> {
            if (!connected) {
                selection.complete(Outcome.UNREACHABLE);
            }
        });
    }

    /**
     * A connection broke that may have been used before. It only counts if no new connection can be made.
     *
     * @param connects whether a connection can be made; called on another thread
     */
    public void endedUnlessItConnects(Probe connects, Throwable failure) {
        call.calls().probes().failed(selection.instance().service(), connects);
        observed.failed(failure);
        health().connects(connects, call.calls().background())
                .thenAccept(connected -> ended(connected ? Outcome.CANCELLED : Outcome.UNREACHABLE, failure));
    }

    /** Another attempt got its response first: this one would have taken longer than until now. */
    public void superseded() {
        if (kind != Kind.HEDGE && call.isTimed()) {
            call.recordLatency(tookNanos());
        }
    }

    InstanceHealth health() {
        return InstanceHealth.of(selection, call.calls());
    }

    private void report(Outcome outcome, @Nullable Throwable failure) {
        if (!call.isTimed()) {
            return;
        }
        long took = tookNanos();
        if (kind != Kind.HEDGE && outcome.isSuccess()) {
            call.recordLatency(took);
        }
        if (call.calls().config().circuitBreaker() != null) {
            health().report(selection, outcome, took, failure);
        }
        var listener = call.calls().config().attempts();
        if (listener != null) {
            listener.accept(new CallAttemptEvent(selection.instance(), kind, outcome, Duration.ofNanos(took)));
        }
    }

    private long tookNanos() {
        return call.calls().runtime().time().nanoTime() - startNanos;
    }
}
