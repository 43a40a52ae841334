package io.rollcall.event;

import io.rollcall.model.Experimental;

/**
 * Signals that Rollcall did not send a retry or a hedge, in order to protect the service. There is one event for each
 * request that was not sent.
 *
 * @param service the name of the service
 * @param limit the limit that prevented the request
 * @since 0.1
 */
@Experimental
public record RetrySuspendedEvent(String service, Limit limit) {

    /** A limit on the retries and hedges of a service. */
    public enum Limit {
        /** Several instances are timing out. This limit applies only to hedges and to retries after a timeout. */
        THROTTLE,
        /** Similar requests are failing on all instances. */
        SUPPRESSION,
        /** The retry budget is exhausted. */
        BUDGET
    }
}
