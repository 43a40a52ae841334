package io.rollcall.internal.address;

import org.jspecify.annotations.Nullable;

/** Supplies the host of instances that are registered without one. Methods may block. Threadsafe. */
public interface HostAddress {

    /**
     * Returns a name or an IP address, without brackets or scope.
     *
     * @throws IllegalStateException if there is none
     */
    String get();

    /** Returns whether {@code address}, which this object has supplied, no longer belongs to this host. */
    default boolean isGone(String address) {
        return false;
    }

    /** Returns the address to register instead of {@code gone}, or null if there is no suitable address. */
    default @Nullable String replacementFor(String gone) {
        return null;
    }
}
