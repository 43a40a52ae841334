package io.rollcall.mock.internal.store;

/**
 * A record of an instance that has left the registry.
 *
 * @param id the instance ID
 * @param generation the generation of the instance
 * @param reason the reason why the instance left
 * @param timeNanos the time of the departure on the store's clock
 */
public record Departure(String id, long generation, Reason reason, long timeNanos) {

    /** The reason why an instance left the registry. */
    public enum Reason {
        /** The instance was deregistered. */
        DEREGISTERED,
        /** The instance was deregistered while its status was DRAINING. */
        DRAINED,
        /** The instance's lease expired. */
        EXPIRED,
        /** A test forced the instance's lease to expire. */
        ENDED
    }
}
