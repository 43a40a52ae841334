package io.rollcall.mock.internal.store;

/** Identifies who keeps an instance registered. */
public enum Origin {
    /** The instance renews its own lease directly with this registry. */
    CLIENT,
    /** A relay renews the lease on behalf of the instance. */
    RELAY,
    /** An earlier run of the registry stored the instance, which has not contacted this run. */
    RESTORED,
    /**
     * The registry's own process manages the instance. The instance has no lease and stays registered until it is
     * removed.
     */
    HELD
}
