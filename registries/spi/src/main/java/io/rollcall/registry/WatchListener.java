package io.rollcall.registry;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.Nullable;

/**
 * A listener for the changes that a registry watch reports. Backends must not call a listener concurrently. The
 * listener methods do not block.
 *
 * @since 0.1
 */
@Experimental
public interface WatchListener {

    /**
     * Reports the current state of a service. The view may be identical to the previous view, and may arrive out of
     * order.
     */
    void onChange(ServiceView view);

    /**
     * Reports that the last view of {@code service} is still current, according to the registry. The SDK ignores the
     * confirmation if it uses another view than this watch delivered. Do not confirm a view from a cache that may have
     * stopped updating. If the watch reports neither a change nor a confirmation within {@code discoveryTtl}, the SDK
     * fetches the service. The default {@code discoveryTtl} is one minute. The default implementation does nothing.
     */
    default void onConfirmation(String service) {}

    /**
     * Reports that the watch is connected. Call this method when the connection is established, and whenever data
     * arrives. The SDK replaces a watch that shows no activity for 35 seconds.
     */
    void onKeepAlive();

    /**
     * Reports a failure that affects only one service, such as invalid data or a rejected request. The watch continues
     * for all services. Until the watch delivers the affected service again, the SDK fetches that service itself. A
     * backend may call this method repeatedly. The default implementation does nothing.
     *
     * @param service the service name, or an empty string if the service is unknown
     * @param cause the failure. The SDK fetches the service only after a
     *     {@linkplain RegistryException.Kind#isTransient() transient} failure. After any other failure, the registry
     *     would reject the fetch too
     */
    default void onServiceFailure(String service, RegistryException cause) {}

    /**
     * Reports that the registry's host name now resolves to a different address. The watch continues. The listener
     * should open a new watch before it closes the old watch, so that no change is missed. A backend may call this
     * method repeatedly. The default implementation does nothing.
     */
    default void onAddressChange() {}

    /**
     * Returns whether the application has a listener for {@code service}, or has used the service in the last 30
     * seconds. A backend that cannot watch all services should prefer the services in use. The default implementation
     * returns true.
     */
    default boolean isInUse(String service) {
        return true;
    }

    /**
     * Reports that the watch has paused a service, because the service is not {@linkplain #isInUse in use}. The watch
     * reports no changes for a paused service. The SDK fetches a paused service once per {@code discoveryTtl}, and
     * before the application next uses the service. Repeat this call while the service stays paused. When the service
     * is in use again, the backend must resume watching within a few seconds. The default implementation does nothing.
     */
    default void onPause(String service) {}

    /**
     * Reports that the watch has ended and will not restart by itself. A backend calls this method at most once, and
     * never after {@link Watch#close()}.
     *
     * @param cause the failure, or null if the registry closed the watch normally
     */
    void onEnd(@Nullable RegistryException cause);
}
