package io.rollcall.registry;

import org.jspecify.annotations.Nullable;

/**
 * Receives the changes that a registry pushes. Backends call it from one thread at a time; it does not block.
 *
 * @since 0.1
 */
public interface WatchListener {

    /** The current state of a service. It may be unchanged, and it may arrive late. */
    void changed(ServiceView view);

    /**
     * What this watch reported last about {@code service} is still current, by a response of the registry. The SDK
     * fetches a service that was neither changed nor confirmed for {@code discoveryTtl}, by default a minute. The
     * default ignores it.
     */
    default void confirmed(String service) {}

    /**
     * The watch is connected. Call it when the connection is established, and whenever it shows activity: without, the
     * SDK replaces the watch after 35 s.
     */
    void alive();

    /**
     * The watch received invalid data about one service, or the registry refuses to report on it. The watch continues,
     * for this service and the others; the SDK fetches the service in the meantime. May be called repeatedly. The
     * default ignores it.
     *
     * @param service the service; empty if it is unknown
     * @param cause the problem; if its kind is not {@linkplain RegistryException.Kind#isTransient() transient}, the SDK
     *     does not fetch the service, because the registry would refuse that as well
     */
    default void serviceFailed(String service, RegistryException cause) {}

    /**
     * The watch continues, but the registry's name resolves to another address: a new watch should be opened before
     * this one is closed, so that no change is missed. May be called repeatedly. The default ignores it.
     */
    default void moved() {}

    /**
     * Returns whether the application has a listener for {@code service}, or has used it in the last 30 s. A backend
     * that cannot watch all services should prefer these. Default: true.
     */
    default boolean isInUse(String service) {
        return true;
    }

    /**
     * Reports that the watch has stopped reporting on a service that is not {@linkplain #isInUse in use}. The SDK then
     * fetches the service once per {@code discoveryTtl}, and before its next use. The backend must resume within a few
     * seconds when the service is in use again. Repeat the call while the service stays paused. The default ignores it.
     */
    default void paused(String service) {}

    /**
     * The watch has ended and will not restart by itself. Called once, and not after {@link Watch#close()}.
     *
     * @param cause the failure, or null if the registry ended the watch normally
     */
    void ended(@Nullable RegistryException cause);
}
