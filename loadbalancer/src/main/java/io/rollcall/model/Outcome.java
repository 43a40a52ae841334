package io.rollcall.model;

/**
 * The outcome of a call to an instance.
 *
 * @since 0.1
 */
public enum Outcome {
    /** The instance responded without a failure. */
    SUCCESS(false),
    /** The instance responded with a failure: a 5xx status, or the equivalent in another protocol. */
    SERVER_ERROR(true),
    /** The instance, or a proxy in front of it, could not reach another server: 502, 503, 504. */
    GATEWAY_ERROR(true),
    /**
     * The instance refused the call because it is full or a quota is spent: 429, or 503 with {@code Retry-After}. It
     * gets a smaller share of calls if it refuses more than the others, and is not ejected for it.
     */
    OVERLOADED(false),
    /** No response: the connection broke, or was not made in time. */
    CONNECTION_ERROR(true),
    /**
     * Nothing listens at the instance's address. The instance gets no calls until a
     * {@linkplain io.rollcall.loadbalancer.LoadBalancer.Builder#probe probe} connects, as long as others can be
     * reached. An {@linkplain UnconfirmedInstances unconfirmed} instance is dropped at once. If connecting timed out,
     * the instance may only be slow: that is a {@link #CONNECTION_ERROR}.
     */
    CONNECTION_REFUSED(true),
    /**
     * No connection could be made, neither by the call nor by a probe after it. The instance gets no calls until a
     * probe connects, as long as others can be reached.
     */
    UNREACHABLE(true),
    /** The connection was made, but no response came in time. */
    TIMEOUT(true),
    /** The caller gave up for its own reasons, which does not count against the instance. */
    CANCELLED(false),
    /**
     * The instance rejected the request: 401, 403, 404, or the equivalent in another protocol. This is usually the
     * caller's mistake, so it {@linkplain #isSuccess counts as a success}. An instance gets a smaller share only if it
     * rejects every request while its peers do not, for example because its application did not deploy.
     */
    REJECTED(false);

    private static final int TOO_MANY_REQUESTS = 429;
    private static final int UNAVAILABLE = 503;

    private final boolean failure;

    Outcome(boolean failure) {
        this.failure = failure;
    }

    /** Whether it counts as a failure of the instance. */
    public boolean isFailure() {
        return failure;
    }

    /** Returns whether the instance handled the call: true for {@link #SUCCESS} and {@link #REJECTED}. */
    public boolean isSuccess() {
        return this == SUCCESS || this == REJECTED;
    }

    /** The outcome of a response with the HTTP status {@code status}, without a header {@code Retry-After}. */
    public static Outcome ofStatus(int status) {
        if (status == 401 || status == 403 || status == 404) {
            return REJECTED;
        }
        if (status < 500) {
            return status == TOO_MANY_REQUESTS ? OVERLOADED : SUCCESS;
        }
        return status >= 502 && status <= 504 ? GATEWAY_ERROR : SERVER_ERROR;
    }

    /**
     * The outcome of a response with the HTTP status {@code status}.
     *
     * @param refused whether the response has a header {@code Retry-After}, or another sign that the server is full
     */
    public static Outcome ofStatus(int status, boolean refused) {
        return refused && status == UNAVAILABLE ? OVERLOADED : ofStatus(status);
    }
}
