package io.rollcall.internal.call;

import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallAttempt;
import io.rollcall.http.RefusedRequest;
import io.rollcall.internal.call.UnmadeConnection.Target;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that another client makes. Outcome and latency are reported when the response begins; the attempt stays in
 * flight until it is closed, or dropped.
 *
 * <p><em>Concurrency:</em> threadsafe. The first result is set atomically, and whoever set it reports it. A response
 * may be closed before it is entered among the open ones: each side sets its own field first and then reads the
 * other's.
 */
final class DelegatedAttempt implements CallAttempt, AttemptResult {
    private static final int OK = 200;
    /**
     * The number of broken connections without a response in between that count as a failure: more than a server closes
     * at once in a pool.
     */
    private static final int MAX_BROKEN = 3;

    private static final Result CLOSED = new Result(0, null, false, AttemptFailure.CALLER, null);

    private final CallState call;
    private final AttemptReport report;
    private final Map<String, String> headers;
    private final AtomicReference<@Nullable Result> result = new AtomicReference<>();
    private final AtomicLong transferred = new AtomicLong();
    private volatile OpenResponses.@Nullable Entry unread;
    private volatile boolean closed;
    private volatile boolean kept;

    /** Whether the failure is taken for the instance's without proof. */
    private volatile boolean unverified;

    private volatile @Nullable Throwable thrown;

    /** A result: either a status, or a failure and its cause. */
    private record Result(
            int status,
            @Nullable Duration retryAfter,
            boolean refused,
            @Nullable AttemptFailure failure,
            @Nullable Throwable cause) {}

    DelegatedAttempt(CallState call, AttemptReport report) {
        this.call = call;
        this.report = report;
        this.headers = call.timeLeft();
        call.calls().outgoing().begun();
    }

    /** Whether {@code first} is the first result. */
    private boolean settle(Result first) {
        boolean isFirst = result.compareAndSet(null, first);
        if (isFirst) {
            report.finished(this);
            call.calls().outgoing().answered();
        }
        return isFirst;
    }

    @Override
    public ServiceInstance instance() {
        return selection().instance();
    }

    @Override
    public Map<String, String> headers() {
        return headers;
    }

    @Override
    public @Nullable Duration timeout() {
        return call.bounds().attemptTimeout();
    }

    /** The sender returned a reply. */
    void replied() {
        if (result.get() == null) {
            responded(OK);
        }
    }

    @Override
    public void responded(int status, Function<String, @Nullable String> headers) {
        Duration retryAfter = RetryAfterHeader.parse(
                headers.apply(RetryAfterHeader.HEADER), call.calls().runtime().time());
        boolean refused = headers.apply(RefusedRequest.HEADER) != null;
        if (settle(new Result(status, retryAfter, refused, null, null))) {
            report.health().responded();
            report.responded(this, headers);
            begin(status, headers.apply("Content-Type"));
        }
    }

    private void begin(int status, @Nullable String contentType) {
        OpenResponses.Entry entry = call.calls().openResponses().begin(this, selection(), status, contentType);
        entry.read();
        unread = entry;
        if (closed) {
            call.calls().openResponses().end(entry);
        }
    }

    @Override
    public @Nullable String shorterRetryAfter() {
        return call.shorterRetryAfter(this);
    }

    @Override
    public void transferred(long bytes) {
        transferred.addAndGet(bytes);
    }

    @Override
    public void failed(AttemptFailure failure, Throwable cause) {
        thrown = cause;
        if (settle(new Result(0, null, false, failure, cause))) {
            end(failure, cause);
        } else if (!closed && hasResponse() && failure != AttemptFailure.CALLER) {
            selection().complete(ConnectionFailures.outcome(failure));
        }
        close();
    }

    /**
     * Classifies an exception that the sender threw without reporting it. The returned future completes when the
     * attempt has its result.
     *
     * <p>A client that follows redirects throws the same exception whether the instance or the redirect's target cannot
     * be reached, and in the second case the request has been processed. So a connection failure proves that nothing
     * was sent only if the exception names no other address, and a probe of the instance fails, too. A request that is
     * safe to retry skips the probe if the exception names the instance, or if the probe could take long.
     */
    CompletableFuture<?> threw(Throwable cause) {
        thrown = cause;
        AttemptFailure failure = ConnectionFailures.of(cause);
        if (failure != AttemptFailure.NOT_SENT || result.get() != null) {
            failed(failure, cause);
            return CompletableFuture.completedFuture(null);
        }
        Target target = UnmadeConnection.target(cause, instance());
        if (target == Target.OTHER) {
            failedAfterSending(cause);
        } else if (RetryDecision.isRepeatable(call.request())
                && (target == Target.INSTANCE || !UnmadeConnection.isRefusal(cause))) {
            unverified = target == Target.UNKNOWN;
            failed(failure, cause);
        } else {
            return report.health().connects(probe(), call.calls().background()).thenAccept(connects -> {
                if (connects) {
                    failedAfterSending(cause);
                } else {
                    failed(failure, cause);
                }
            });
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Records a connection failure without evidence that nothing was sent. Does nothing if there is a result. */
    void failedAfterSending(Throwable cause) {
        if (!settle(new Result(0, null, false, AttemptFailure.BROKEN, cause))) {
            return;
        }
        // A probe that connects does not clear an instance whose handshakes fail, or which accepts connections slowly.
        if (!UnmadeConnection.isAboutOther(cause, instance())
                && (UnmadeConnection.isHandshake(cause) || UnmadeConnection.isTimedOut(cause))) {
            report.ended(Outcome.CONNECTION_ERROR, cause);
        } else {
            report.endedUnlessItConnects(probe(), cause);
        }
        close();
    }

    private Probe probe() {
        return Probe.of(instance(), call.calls().config().networks());
    }

    private void end(AttemptFailure failure, Throwable cause) {
        Probe probe = probe();
        if (failure == AttemptFailure.TIMED_OUT
                && call.hadTooLittleTime()
                && call.bounds().isMissed()) {
            report.ended(Outcome.CANCELLED, cause);
        } else if (failure == AttemptFailure.BROKEN && report.health().broke() < MAX_BROKEN) {
            report.endedUnlessItConnects(probe, cause);
        } else if (isUnconnected()) {
            report.unconnected(probe, cause);
        } else {
            report.ended(ConnectionFailures.outcome(failure), cause);
        }
    }

    /** What the client threw last, also after it reported a response; null for a reply. */
    @Nullable
    Throwable thrown() {
        return thrown;
    }

    @Override
    public void keepOpen() {
        kept = true;
    }

    /** The sender returned a reply that its caller gets. */
    void release() {
        if (!kept) {
            close();
        }
    }

    @Override
    public void close() {
        closed = true;
        selection().transferred(transferred.getAndSet(0));
        if (settle(CLOSED)) {
            report.ended(Outcome.CANCELLED, null);
        } else if (hasResponse()) {
            selection().close();
        }
        OpenResponses.Entry entry = unread;
        if (entry != null) {
            call.calls().openResponses().end(entry);
        }
    }

    private Result result() {
        Result known = result.get();
        return known == null ? CLOSED : known;
    }

    @Override
    public Selection selection() {
        return report.selection();
    }

    @Override
    public boolean hasResponse() {
        return result().failure() == null;
    }

    @Override
    public int status() {
        return result().status();
    }

    @Override
    public @Nullable Duration retryAfter() {
        return result().retryAfter();
    }

    @Override
    public boolean isMarkedAsRefused() {
        return result().refused();
    }

    @Override
    public boolean isSent() {
        return result().failure() != AttemptFailure.NOT_SENT;
    }

    @Override
    public boolean mayHaveBeenProcessed() {
        return unverified || AttemptResult.super.mayHaveBeenProcessed();
    }

    @Override
    public AttemptFailure kindOfFailure() {
        AttemptFailure failure = result().failure();
        return failure == null ? AttemptFailure.CALLER : failure;
    }

    @Override
    public boolean isUnconnected() {
        return kindOfFailure() == AttemptFailure.NOT_SENT && UnmadeConnection.isCauseOf(failure());
    }

    @Override
    public Throwable failure() {
        Throwable cause = result().cause();
        return cause == null ? new CancellationException("The attempt was closed without a result.") : cause;
    }
}
