package io.rollcall.mock.instance;

/**
 * The status that an instance reports. The registry passes the status on to clients.
 *
 * @since 0.1
 */
public enum RegisteredStatus {
    /** The instance is registered but not yet ready for traffic. */
    STARTING,
    /** The instance is ready for traffic. */
    UP,
    /** The instance is completing its current calls and should receive no new calls. */
    DRAINING,
    /** The instance cannot serve requests. */
    DOWN
}
