package io.rollcall.model;

/**
 * The status that an instance reports. Normally, only {@link #UP} instances receive traffic.
 *
 * @since 0.1
 */
public enum InstanceStatus {
    /** The instance is registered but not yet ready for traffic. */
    STARTING,
    /** The instance is ready for traffic. */
    UP,
    /** The instance is finishing its in-flight requests and should receive no new requests. */
    DRAINING,
    /** The instance cannot serve requests. */
    DOWN
}
