package io.rollcall.registry;

import io.rollcall.model.Experimental;

/**
 * A watch that occupies a thread. Start it with {@link io.rollcall.registry.support.Watches}.
 *
 * @since 0.1
 */
@Experimental
public interface WatchTask extends Watch {
    /** Reports changes to the listener, and blocks until the watch ends. */
    void run();

    /** Makes the watch fail because its backend is closed. Any thread may call this method. */
    void abort(RegistryException cause);
}
