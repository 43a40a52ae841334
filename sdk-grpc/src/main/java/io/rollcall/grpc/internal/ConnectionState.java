package io.rollcall.grpc.internal;

import io.grpc.ConnectivityState;
import java.util.concurrent.TimeUnit;

/** The state of a {@link Connection}. {@link ConnectionWait} defines what a call does in each state. */
enum ConnectionState {
    /** No call needs the connection yet. */
    IDLE(ConnectivityState.IDLE),
    /** Connecting for less than 100 ms. */
    CONNECTING(ConnectivityState.CONNECTING),
    /** Connecting for 100 ms to 1 s. */
    SLOW(ConnectivityState.CONNECTING),
    /** Connecting for longer. A frozen process can accept a TCP connection and then never respond. */
    OVERDUE(ConnectivityState.CONNECTING),
    /**
     * Ready for less than 100 ms. The connection does not substitute for others yet. Otherwise the fastest connection
     * of a new channel would get a whole burst of calls, regardless of weights and splits.
     */
    NEW(ConnectivityState.READY),
    /** Ready for longer. */
    ESTABLISHED(ConnectivityState.READY),
    /** Failed once without a cause, which is probably a failed health check. The subchannel stays open. */
    UNHEALTHY(ConnectivityState.TRANSIENT_FAILURE),
    /** Failed to connect. The connection stays in this state while it reconnects, so that no call waits for it. */
    FAILED(ConnectivityState.TRANSIENT_FAILURE),
    CLOSED(ConnectivityState.SHUTDOWN);

    static final long SHORT_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    final ConnectivityState connectivity;

    ConnectionState(ConnectivityState connectivity) {
        this.connectivity = connectivity;
    }

    /** Returns the state of a connection that entered this state {@code elapsedNanos} ago. */
    ConnectionState after(long elapsedNanos) {
        if (elapsedNanos < SHORT_WAIT_NANOS) {
            return this;
        }
        return switch (this) {
            case CONNECTING -> elapsedNanos < MAX_WAIT_NANOS ? SLOW : OVERDUE;
            case NEW -> ESTABLISHED;
            default -> this;
        };
    }

    /** Returns whether time alone will change this state. */
    boolean isTemporary() {
        return this == CONNECTING || this == SLOW || this == NEW;
    }
}
