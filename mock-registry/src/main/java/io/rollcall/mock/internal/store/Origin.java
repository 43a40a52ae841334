package io.rollcall.mock.internal.store;

/** The kind of sender that keeps an instance registered. */
public enum Origin {
    /** The instance renews its own lease directly with this registry. */
    CLIENT,
    /** A relay renews the lease on behalf of the instance. */
    RELAY,
    /** The registry's own process holds the instance, which has no lease and stays until it is removed. */
    HELD
}
