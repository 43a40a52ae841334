package io.rollcall.internal.call.shared;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the running calls of this process across all clients. A call counts as running until its response headers
 * arrive, and again while its body {@linkplain OpenResponses#isAnyRead is being read}.
 *
 * <p><em>Concurrency:</em> thread-safe. Counting takes no lock.
 */
public final class OutgoingCalls {
    /** The message for a call that fails because Rollcall is closed. */
    public static final String CLOSED = "Rollcall is closed";

    private final LongAdder begun = new LongAdder();
    private final LongAdder answered = new LongAdder();
    private final OpenResponses responses;
    private final Set<Abortable> pending = ConcurrentHashMap.newKeySet();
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
        begun.increment();
    }

    /** Records that a call has received its response headers or has failed. */
    public void recordEnd() {
        answered.increment();
    }

    public void add(Abortable call) {
        pending.add(call);
    }

    public void remove(Abortable call) {
        pending.remove(call);
    }

    /** Fails all incomplete calls that were started by {@code callAsync}. */
    public void close() {
        closed = true;
        pending.forEach(Abortable::abort);
    }

    public boolean isClosed() {
        return closed;
    }

    /** Returns the total number of calls that have started. */
    long count() {
        return begun.sum();
    }

    /**
     * Returns whether any call is running. The order of the two reads matters: first the completed calls, then the
     * started calls. In the opposite order, a short call between the reads could make the numbers equal while another
     * call is still running.
     */
    public boolean isAnyRunning() {
        long over = answered.sum();
        return begun.sum() != over || responses.isAnyRead();
    }
}
