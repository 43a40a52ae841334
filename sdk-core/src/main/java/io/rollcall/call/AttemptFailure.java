package io.rollcall.call;

/**
 * The reason why an attempt got no response. The reason determines whether Rollcall may retry the request, and whether
 * the failure counts against the instance.
 *
 * @since 0.1
 */
public enum AttemptFailure {
    /**
     * The request was never sent to the instance. The host is unknown, no connection was established, or the connection
     * was lost before the request was written. Any request may be retried.
     */
    NOT_SENT,
    /**
     * The instance rejected the request without processing it, for example with HTTP/2's {@code REFUSED_STREAM}. The
     * request may be retried if its body is replayable.
     */
    REJECTED,
    /**
     * The connection was lost, possibly after the instance processed the request. The request may be retried if it is
     * idempotent and its body is replayable.
     *
     * <p>A single lost connection does not count against the instance, because the server may simply have closed an
     * idle connection. The failure counts if a new connection fails too, or if several connections are lost with no
     * response in between.
     */
    CONNECTION_LOST,
    /**
     * The connection was established, but the response timed out. The request is retried under the same conditions as
     * for {@link #CONNECTION_LOST}, unless the policy {@linkplain io.rollcall.loadbalancer.policy.RetryPolicy#onTimeout
     * disables retries on timeout}.
     */
    TIMEOUT,
    /** The response violated the protocol. The failure counts against the instance, and the request is not retried. */
    PROTOCOL_ERROR,
    /**
     * The caller cancelled or interrupted the call, or the caller's code threw an exception, for example while writing
     * the body. The failure does not count against the instance, and the request is not retried.
     */
    CANCELLED
}
