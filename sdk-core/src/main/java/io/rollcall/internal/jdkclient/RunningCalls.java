package io.rollcall.internal.jdkclient;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;

/** The calls of one client object whose result or body is outstanding. This class is thread-safe. */
final class RunningCalls {
    private static final long POLL_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    /** The references are weak, because only the garbage collector ends a call whose stream nobody closes. */
    @GuardedBy("this")
    private final Set<Call> calls = Collections.newSetFromMap(new WeakHashMap<>());

    @GuardedBy("this")
    private boolean shutDown;

    /** Adds {@code call}, or returns false if the client is shut down. */
    synchronized boolean tryAdd(Call call) {
        return !shutDown && calls.add(call);
    }

    synchronized void remove(Call call) {
        calls.remove(call);
        if (isTerminated()) {
            notifyAll();
        }
    }

    /** Rejects later calls, and returns the running ones. */
    synchronized List<Call> shutDown() {
        shutDown = true;
        return calls.stream().toList();
    }

    synchronized boolean isTerminated() {
        return shutDown && calls.isEmpty();
    }

    /** Also polls, because the garbage collector does not report the calls that it removes. */
    synchronized boolean awaitTermination(Duration timeout) throws InterruptedException {
        long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
        long startNanos = TimeSource.system().nanoTime();
        long elapsedNanos = 0;
        while (!isTerminated() && elapsedNanos < timeoutNanos) {
            TimeUnit.NANOSECONDS.timedWait(this, Math.min(timeoutNanos - elapsedNanos, POLL_INTERVAL_NANOS));
            elapsedNanos = TimeSource.system().nanoTime() - startNanos;
        }
        return isTerminated();
    }
}
