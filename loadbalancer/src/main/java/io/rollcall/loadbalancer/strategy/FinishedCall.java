package io.rollcall.loadbalancer.strategy;

import io.rollcall.model.Experimental;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;

/**
 * A completed call, as passed to {@link Strategy#finished}. Do not retain the object after that method returns.
 *
 * @since 0.1
 */
@Experimental
public interface FinishedCall {

    /** Returns the candidate that was called. */
    Candidate candidate();

    /** Returns the request for which the candidate was selected. */
    RequestContext request();

    /** Returns the outcome of the call. */
    Outcome outcome();

    /** Returns the nanoseconds from the selection of the candidate to the outcome. */
    long latencyNanos();

    /** Returns the time of the outcome in nanoseconds, on the same clock as {@link Strategy#tick}. */
    long endNanos();
}
