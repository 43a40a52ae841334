package io.rollcall.internal.address;

import org.jspecify.annotations.Nullable;

/**
 * Supplies the host for instances that are registered without a host. Implementations are thread-safe and may block.
 */
public interface HostAddress {

    /**
     * Returns a host name, or an IP address without brackets or scope.
     *
     * @throws IllegalStateException if no suitable address is found
     */
    String get();

    /** Returns whether this machine has lost {@code address}, which this object supplied earlier. */
    default boolean isLost(String address) {
        return false;
    }

    /** Returns the address to register instead of {@code lostAddress}, or null if there is no suitable address. */
    default @Nullable String replacementFor(String lostAddress) {
        return null;
    }
}
