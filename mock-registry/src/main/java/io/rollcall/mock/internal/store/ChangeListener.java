package io.rollcall.mock.internal.store;

/**
 * A listener for changes to the store. The listener runs on the thread that made the change, with no store lock held.
 */
@FunctionalInterface
public interface ChangeListener {
    /**
     * Called when a service has changed.
     *
     * @param serviceName the service name
     */
    void onServiceChanged(String serviceName);
}
