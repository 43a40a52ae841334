package io.rollcall.internal.call.shared;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the running calls of this process across all clients. A call counts as running until its response headers
 * arrive, and again while its body {@linkplain OpenResponses#isAnyBeingRead is being read}.
 *
 * <p><em>Concurrency:</em> thread-safe. Counting takes no lock.
 */
public final class OutgoingCalls {
    /** The message for a call that fails because Rollcall is closed. */
    public static final String CLOSED_MESSAGE = "Rollcall is closed";

    private final LongAdder startedCalls = new LongAdder();
    private final LongAdder completedCalls = new LongAdder();
    private final OpenResponses responses;
    private final Set<Abortable> pendingCalls = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** A call that must fail when Rollcall is closed. */
    public interface Abortable {
        void abort();
    }

    public OutgoingCalls(OpenResponses responses) {
        this.responses = responses;
    }

    /** Records the start of a call. The caller must later call {@link #recordEnd}. */
    public void recordStart() {
        startedCalls.increment();
    }

    /** Records that a call has received its response headers or has failed. */
    public void recordEnd() {
        completedCalls.increment();
    }

    public void add(Abortable pendingCall) {
        pendingCalls.add(pendingCall);
    }

    public void remove(Abortable pendingCall) {
        pendingCalls.remove(pendingCall);
    }

    /** Fails all incomplete calls that were started by {@code callAsync}. */
    public void close() {
        closed = true;
        pendingCalls.forEach(Abortable::abort);
    }

    public boolean isClosed() {
        return closed;
    }

    /** Returns the total number of calls that have started. */
    long startedCount() {
        return startedCalls.sum();
    }

    /**
     * Returns whether any call is running. The order of the two reads matters: first the completed calls, then the
     * started calls. In the opposite order, a short call between the reads could make the numbers equal while another
     * call is still running.
     */
    public boolean isAnyRunning() {
        long completedCount = completedCalls.sum();
        return startedCalls.sum() != completedCount || responses.isAnyBeingRead();
    }
}
