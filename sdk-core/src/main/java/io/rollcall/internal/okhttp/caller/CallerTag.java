package io.rollcall.internal.okhttp.caller;

import io.rollcall.call.Deadline;
import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.internal.call.CallHistory;
import io.rollcall.time.TimeSource;
import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import org.jspecify.annotations.Nullable;

/**
 * The state of the application's OkHttp call, stored as a tag of that call. Redirects and interceptors may cause one
 * call to be balanced several times. Thread-safe.
 */
public final class CallerTag {
    private final CallHistory history = new CallHistory();
    private final AtomicBoolean attempted = new AtomicBoolean();
    private final long startNanos;
    private final Deadline deadline;
    private volatile @Nullable String service;
    private volatile long balancingStartNanos;
    private volatile boolean balanced;
    private volatile boolean calledExternalHost;
    private volatile @Nullable String bulkheadName;
    private volatile @Nullable Reason abortReason;
    private @Nullable EventListener listener;

    private CallerTag(long startNanos, Deadline deadline) {
        this.startNanos = startNanos;
        this.deadline = deadline;
    }

    /**
     * Returns the tag of {@code call}. If there is none, creates a tag with the current time and the current thread's
     * deadline.
     */
    public static CallerTag of(Call call, TimeSource time) {
        CallerTag tag = call.tag(CallerTag.class);
        return tag != null ? tag : of(call, time.nanoTime(), Deadline.current());
    }

    static CallerTag of(Call call, long now, Deadline deadline) {
        return call.tag(CallerTag.class, () -> new CallerTag(now, deadline));
    }

    /** Returns the state of a call that has not started yet. */
    static CallerTag ofUnstartedCall() {
        return new CallerTag(0, Deadline.none());
    }

    /** Records that the call is about to send a request to an external host. */
    public void recordExternalHostCall() {
        calledExternalHost = true;
    }

    boolean hasCalledExternalHost() {
        return calledExternalHost;
    }

    public CallHistory history() {
        return history;
    }

    /** Returns the deadline of the incoming request that the caller is handling. */
    Deadline deadline() {
        return deadline;
    }

    /**
     * Records that the call is being balanced for the service {@code name}. Returns the nanoseconds since the call
     * started, or zero for a follow-up request such as a redirect.
     */
    long startBalancing(String name, long now) {
        boolean isFirst = !balanced;
        if (isFirst) {
            balanced = true;
            balancingStartNanos = now;
        }
        service = name;
        return isFirst ? now - startNanos : 0;
    }

    /** Records the target service of an asynchronous call before the call is queued. */
    void onEnqueue(String name) {
        service = name;
    }

    /** Creates the exception for {@code call}, with {@code explanation} and all attempts so far in the message. */
    public ServiceCallException createFailure(
            Call call, String service, Reason reason, String explanation, @Nullable Throwable cause) {
        return history.createFailure(describe(call), service, reason, explanation, cause);
    }

    /** Returns the method and the redacted URL of {@code call}, for messages. */
    public static String describe(Call call) {
        return call.request().method() + " " + call.request().url().redact();
    }

    /** Returns the target service of the call, or null if it is not known yet. */
    @Nullable
    public String service() {
        return service;
    }

    /** Returns the time at which the call was first balanced. */
    long balancingStartNanos() {
        return balancingStartNanos;
    }

    /** Records that this asynchronous call holds a permit of the bulkhead {@code name}. */
    void admit(String name) {
        bulkheadName = name;
    }

    /** Returns whether this call holds a permit for the service {@code name}. */
    public boolean isAdmittedTo(String name) {
        return name.equals(bulkheadName);
    }

    /** Marks this asynchronous call to fail as soon as it runs. */
    void abort(Reason reason) {
        abortReason = reason;
    }

    @Nullable
    public Reason abortReason() {
        return abortReason;
    }

    /** Returns the event listener that the call had before its first attempt. */
    public EventListener listener(Interceptor.Chain chain) {
        EventListener result = listener;
        if (result == null) {
            result = chain.getEventListener();
            listener = result;
        }
        return result;
    }

    /** Returns true on the first invocation and false afterwards. */
    public boolean claimFirstAttempt() {
        return !attempted.getAndSet(true);
    }
}
