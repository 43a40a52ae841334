package io.rollcall.internal.okhttp.caller;

import io.rollcall.call.CallObserver;
import io.rollcall.call.CallObserver.Caller;
import io.rollcall.call.Deadline;
import io.rollcall.time.TimeSource;
import okhttp3.Call;
import okhttp3.EventListener;
import org.jspecify.annotations.Nullable;

/**
 * Captures the start time of a call, the caller's context, and the deadline of the incoming request. The values are
 * captured on the caller's thread, because OkHttp runs asynchronous calls on other threads. Thread-safe.
 */
public final class CallerListener extends EventListener {
    /**
     * Holds the event listener for an attempt while this thread clones the caller's call. OkHttp invokes the listener
     * factory during the clone, and the factory takes the listener from here.
     */
    private static final ThreadLocal<@Nullable EventListener> ATTEMPT_LISTENER = new ThreadLocal<>();

    private final @Nullable CallObserver observer;
    private final Deadline deadline;
    private final TimeSource time;

    private CallerListener(@Nullable CallObserver observer, Deadline deadline, TimeSource time) {
        this.observer = observer;
        this.deadline = deadline;
        this.time = time;
    }

    /** Returns a factory that adds a {@code CallerListener} in front of each listener from {@code listeners}. */
    public static Factory prependTo(Factory listeners, @Nullable CallObserver observer, TimeSource time) {
        Factory delegate =
                listeners instanceof CapturingFactory capturingFactory ? capturingFactory.delegate() : listeners;
        return new CapturingFactory(observer, time, delegate);
    }

    @Override
    public void callStart(Call call) {
        CallerTag.of(call, time.nanoTime(), deadline == Deadline.none() ? Deadline.current() : deadline);
        DispatcherExecutor.setStartingCall(call);
        if (observer != null) {
            callerOf(call, observer);
        }
    }

    /**
     * Clones the call {@code caller} for one attempt. {@code listener} receives the events of the clone as if they came
     * from the original call. This works only with Rollcall's listener factory. If the application has replaced that
     * factory, its listener sees the clone as a separate call.
     */
    public static Call cloneCall(Call caller, EventListener listener) {
        ATTEMPT_LISTENER.set(listener == EventListener.NONE ? listener : new ForwardingEventListener(caller, listener));
        try {
            return caller.clone();
        } finally {
            ATTEMPT_LISTENER.remove();
        }
    }

    /**
     * Returns the caller's context, as captured when the call started. If the application has replaced the client's
     * listener factory, the context is captured now, from the current thread.
     */
    public static Caller callerOf(Call call, CallObserver observer) {
        return call.tag(Caller.class, observer::caller);
    }

    private record CapturingFactory(@Nullable CallObserver observer, TimeSource time, Factory delegate)
            implements Factory {
        @Override
        public EventListener create(Call call) {
            EventListener attemptListener = ATTEMPT_LISTENER.get();
            if (attemptListener != null) {
                return attemptListener;
            }
            return new CallerListener(observer, Deadline.current(), time).plus(delegate.create(call));
        }
    }
}
