package io.rollcall.internal.http;

import io.rollcall.call.CallObserver;
import io.rollcall.call.CallObserver.Caller;
import io.rollcall.call.Deadline;
import io.rollcall.time.TimeSource;
import okhttp3.Call;
import okhttp3.EventListener;
import org.jspecify.annotations.Nullable;

/**
 * Records when a call starts, its caller, and the deadline of the request that the caller serves. This happens on the
 * caller's thread, because OkHttp runs asynchronous calls on other threads. Threadsafe.
 */
final class CallerListener extends EventListener {
    /** The listener of the call that this thread makes now for an attempt. */
    private static final ThreadLocal<@Nullable EventListener> OF_ATTEMPT = new ThreadLocal<>();

    private final @Nullable CallObserver observer;
    private final Deadline deadline;
    private final TimeSource time;

    private CallerListener(@Nullable CallObserver observer, Deadline deadline, TimeSource time) {
        this.observer = observer;
        this.deadline = deadline;
        this.time = time;
    }

    /** Returns {@code listeners}, with one of these before each. */
    static Factory before(Factory listeners, @Nullable CallObserver observer, TimeSource time) {
        Factory others = listeners instanceof Noting noting ? noting.others() : listeners;
        return new Noting(observer, time, others);
    }

    @Override
    public void callStart(Call call) {
        CallerTag.of(call, time.nanoTime(), deadline == Deadline.none() ? Deadline.current() : deadline);
        DispatcherExecutor.starting(call);
        if (observer != null) {
            of(call, observer);
        }
    }

    /**
     * A copy of {@code caller} for an attempt, which {@code listener} does not see as a call. A listener that was set
     * on a balanced client does, because it replaces the factory here.
     */
    static Call copy(Call caller, EventListener listener) {
        OF_ATTEMPT.set(listener == EventListener.NONE ? listener : new AttemptNews(caller, listener));
        try {
            return caller.clone();
        } finally {
            OF_ATTEMPT.remove();
        }
    }

    /** The caller of {@code call}; if a derived client has other listeners, the thread that runs the call. */
    static Caller of(Call call, CallObserver observer) {
        return call.tag(Caller.class, observer::caller);
    }

    private record Noting(@Nullable CallObserver observer, TimeSource time, Factory others) implements Factory {
        @Override
        public EventListener create(Call call) {
            EventListener ofAttempt = OF_ATTEMPT.get();
            if (ofAttempt != null) {
                return ofAttempt;
            }
            return new CallerListener(observer, Deadline.current(), time).plus(others.create(call));
        }
    }
}
