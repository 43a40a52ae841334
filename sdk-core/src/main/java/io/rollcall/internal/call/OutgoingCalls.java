package io.rollcall.internal.call;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The calls that this process makes now, with any client: each until its response begins, and then while its body
 * {@linkplain OpenResponses#isAnyRead is read}.
 *
 * <p><em>Concurrency:</em> threadsafe; counting takes no lock.
 */
public final class OutgoingCalls {
    /** Says why a call failed, for messages. */
    public static final String CLOSED = "Rollcall is closed";

    private final LongAdder begun = new LongAdder();
    private final LongAdder answered = new LongAdder();
    private final OpenResponses responses;
    private final Set<PendingCall<?>> pending = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    public OutgoingCalls(OpenResponses responses) {
        this.responses = responses;
    }

    /** A call begins, which will be {@linkplain #answered answered} or fail. */
    public void begun() {
        begun.increment();
    }

    /** The response of a call begins, or there will be none. */
    public void answered() {
        answered.increment();
    }

    void add(PendingCall<?> call) {
        pending.add(call);
    }

    void remove(PendingCall<?> call) {
        pending.remove(call);
    }

    /** Fails all calls of {@code callAsync} that are not complete. */
    public void close() {
        closed = true;
        pending.forEach(PendingCall::abort);
    }

    public boolean isClosed() {
        return closed;
    }

    /** How many calls have begun since the start. */
    long count() {
        return begun.sum();
    }

    /** Whether any call runs. Reads the ended calls first: if the same number has begun, no call ran in between. */
    boolean isAnyRunning() {
        long over = answered.sum();
        return begun.sum() != over || responses.isAnyRead();
    }
}
