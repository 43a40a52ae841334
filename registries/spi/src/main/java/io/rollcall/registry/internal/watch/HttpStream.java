package io.rollcall.registry.internal.watch;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.WatchTask;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import okhttp3.Call;
import org.jspecify.annotations.Nullable;

/**
 * A watch that reads changes from a sequence of long-lived HTTP responses. Closing the watch cancels the call in
 * progress.
 *
 * <p><b>Concurrency.</b> {@link #run} calls {@link #trackCall} on the watch thread. Any thread may call {@link #close}
 * and {@link #abort}.
 */
public abstract class HttpStream implements WatchTask {
    protected final WatchEvents events;

    private volatile @Nullable Call call;
    private volatile @Nullable Thread pausedThread;

    protected HttpStream(WatchEvents events) {
        this.events = events;
    }

    /** Registers an HTTP call so that it can be canceled. Call this method before executing each call. */
    protected final void trackCall(Call newCall) {
        call = newCall;
        if (events.isClosed()) {
            newCall.cancel();
        }
    }

    /** Waits before the next call. Returns early if the watch is closed or interrupted. */
    protected final void pause(Duration delay) {
        pausedThread = Thread.currentThread();
        if (!events.isClosed()) {
            LockSupport.parkNanos(this, delay.toNanos());
        }
    }

    @Override
    public final void close() {
        events.close();
        interrupt();
    }

    @Override
    public final void abort(RegistryException cause) {
        interrupt();
    }

    private void interrupt() {
        cancelCall();
        LockSupport.unpark(pausedThread);
    }

    /** Returns whether the latest call was canceled, for example by its call timeout. */
    protected final boolean isCallCanceled() {
        Call currentCall = call;
        return currentCall != null && currentCall.isCanceled();
    }

    /** Cancels the call in progress without closing the watch. Any thread may call this method. */
    protected final void cancelCall() {
        Call currentCall = call;
        if (currentCall != null) {
            currentCall.cancel();
        }
    }
}
