package io.rollcall.internal.http;

import io.rollcall.call.Deadline;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.internal.call.CallHistory;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import org.jspecify.annotations.Nullable;

/**
 * The state of the application's OkHttp call, stored as its tag. Redirects and interceptors may cause one such call to
 * be balanced several times. Threadsafe.
 */
final class CallerTag {
    private final CallHistory history = new CallHistory();
    private final long startNanos;
    private final Deadline deadline;
    private volatile @Nullable String service;
    private volatile long balancedNanos;
    private volatile boolean balanced;
    private volatile boolean admitted;
    private volatile @Nullable Reason abortReason;
    private @Nullable EventListener listener;
    private boolean attempted;

    private CallerTag(long startNanos, Deadline deadline) {
        this.startNanos = startNanos;
        this.deadline = deadline;
    }

    /** Returns the tag of {@code call}. If there is none, the call starts {@code now}, on this thread. */
    static CallerTag of(Call call, long now) {
        return of(call, now, Deadline.current());
    }

    static CallerTag of(Call call, long now, Deadline deadline) {
        return call.tag(CallerTag.class, () -> new CallerTag(now, deadline));
    }

    CallHistory history() {
        return history;
    }

    /** Returns the deadline of the request that the caller serves. */
    Deadline deadline() {
        return deadline;
    }

    /**
     * Records that the call is balanced for {@code name} now, and returns how much of its timeout is already used. That
     * is the time since the application started the call, or zero for a further request such as a redirect.
     */
    long balancing(String name, long now) {
        boolean first = !balanced;
        if (first) {
            balanced = true;
            balancedNanos = now;
        }
        service = name;
        return first ? now - startNanos : 0;
    }

    /** Records the service that an asynchronous call is for, before it waits in the queue. */
    void enqueued(String name) {
        service = name;
    }

    /** Returns the start of the message for {@code call}, which fails because of {@code why}. */
    String summary(Call call, String why) {
        return call.request().method() + " " + call.request().url().redact() + " got no response from " + service + ": "
                + why;
    }

    /** Returns the service that the call is for, or null if none is known yet. */
    @Nullable
    String service() {
        return service;
    }

    /** Returns when the call was balanced for the first time. */
    long balancedNanos() {
        return balancedNanos;
    }

    /** Records that this asynchronous call holds a place in its service's bulkhead. */
    void admit() {
        admitted = true;
    }

    boolean isAdmitted() {
        return admitted;
    }

    /** Records that this asynchronous call runs only to fail. */
    void abort(Reason reason) {
        abortReason = reason;
    }

    @Nullable
    Reason abortReason() {
        return abortReason;
    }

    /** The listener that the call had before its first attempt. */
    EventListener listener(Interceptor.Chain chain) {
        EventListener known = listener;
        if (known == null) {
            known = chain.getEventListener();
            listener = known;
        }
        return known;
    }

    /** Whether the call has made no attempt yet; true once. */
    synchronized boolean isFirstAttempt() {
        boolean first = !attempted;
        attempted = true;
        return first;
    }
}
