package io.rollcall.internal.lease;

/** Why an instance is DRAINING, which determines who may end the drain. */
public enum DrainReason {
    /** A framework has found the application unready or has paused it, and ends the drain by itself. */
    READINESS,
    /** The application or an operator has set the status. The drain outlasts a change of readiness. */
    APPLICATION,
    /** The process is stopping. Nothing makes the instance UP again. */
    SHUTDOWN
}
