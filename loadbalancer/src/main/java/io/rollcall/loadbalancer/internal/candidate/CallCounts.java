package io.rollcall.loadbalancer.internal.candidate;

import io.rollcall.loadbalancer.internal.algorithm.LeadingPadding;
import io.rollcall.model.Outcome;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Counts the calls to one instance. This class is the superclass of {@link CandidateStats}, so the counters come first
 * in memory. Comparing the load of two instances therefore reads only one cache line per instance. The rarely written
 * fields of the subclass follow the counters, and protect the counters from false sharing.
 *
 * <p><em>Concurrency:</em> any thread may start and complete calls. One field holds the in-flight calls (lower 32 bits)
 * and the completed calls (upper 32 bits). Each update is therefore a single atomic add.
 */
public abstract class CallCounts extends LeadingPadding {
    private static final long COMPLETION_DELTA = (1L << 32) - 1;
    private static final long IN_FLIGHT_DECREMENT = -1;
    private static final long RESPONSE_DELTA = 1L << 32;
    private static final long NOT_REPORTED = -1;
    private static final long REPORT_VALID_NANOS = 1_000_000_000L;
    private static final VarHandle CALLS;
    private static final VarHandle CORRECTION;

    static {
        try {
            CALLS = MethodHandles.lookup().findVarHandle(CallCounts.class, "calls", long.class);
            CORRECTION = MethodHandles.lookup().findVarHandle(CallCounts.class, "correction", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    @SuppressWarnings("unused") // accessed through the CALLS handle
    private volatile long calls;
    /**
     * The number of responses minus the number of completed calls. Storing the difference saves a successful call a
     * second atomic add.
     */
    @SuppressWarnings("unused") // written through the CORRECTION handle
    private volatile int correction;
    /** The number of responses at the time of the last cancellation. */
    private volatile int responsesAtCancellation = -1;
    /**
     * The last load report. The upper 32 bits hold the load that the instance reported. The lower 32 bits hold the
     * number of calls that this client had in flight when the report arrived.
     */
    private volatile long report = NOT_REPORTED;

    private volatile long reportNanos;

    public int inFlight() {
        return (int) (long) CALLS.getOpaque(this);
    }

    int load() {
        long lastReport = report;
        int localInFlight = inFlight();
        return lastReport == NOT_REPORTED
                ? localInFlight
                : Math.max(localInFlight, (int) (lastReport >>> 32) + localInFlight - (int) lastReport);
    }

    public void recordStart() {
        addToCounts(1);
    }

    /** Counts an in-flight call as completed. */
    public final void recordCompletion(Outcome outcome) {
        addToCounts(isAccepted(outcome) ? COMPLETION_DELTA : IN_FLIGHT_DECREMENT);
        countResponse(outcome);
    }

    /** Counts a call as completed, but leaves the in-flight count unchanged because the response body is still open. */
    public final void recordResponse(Outcome outcome) {
        if (isAccepted(outcome)) {
            addToCounts(RESPONSE_DELTA);
        }
        countResponse(outcome);
    }

    private void countResponse(Outcome outcome) {
        if (outcome == Outcome.CANCELLED) {
            responsesAtCancellation = responses();
        } else if (outcome == Outcome.OVERLOADED) {
            CORRECTION.getAndAdd(this, 1);
        } else if (!outcome.isSuccess() && outcome != Outcome.SERVER_ERROR && outcome != Outcome.GATEWAY_ERROR) {
            CORRECTION.getAndAdd(this, -1);
        }
    }

    /** Returns the number of responses with any status, modulo 2^32. */
    public final int responses() {
        return (int) acceptedCalls() + correction;
    }

    /** Returns whether a call was cancelled after the instance's last response. */
    public final boolean isCancelledSinceResponse() {
        return responsesAtCancellation == responses();
    }

    /** Returns false for cancelled and overloaded calls, which say nothing about the instance's failure rate. */
    private static boolean isAccepted(Outcome outcome) {
        return outcome != Outcome.CANCELLED && outcome != Outcome.OVERLOADED;
    }

    /** Decrements the in-flight count without changing the number of completed calls. */
    public final void decrementInFlight() {
        addToCounts(IN_FLIGHT_DECREMENT);
    }

    /** Returns the number of completed calls that were neither rejected nor cancelled, modulo 2^32. */
    public final long acceptedCalls() {
        return (long) CALLS.getOpaque(this) >>> 32;
    }

    public final void recordReportedInFlight(int requestsInFlight, long now) {
        reportNanos = now;
        report = (long) requestsInFlight << 32 | inFlight();
    }

    /** Discards the reported load if the report is more than one second old. */
    public final void expireReport(long now) {
        if (report != NOT_REPORTED && now - reportNanos > REPORT_VALID_NANOS) {
            report = NOT_REPORTED;
        }
    }

    private void addToCounts(long delta) {
        CALLS.getAndAdd(this, delta);
    }
}
