package io.rollcall.mock.internal.relay;

import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * An external source of instances for a registry. For example, a relay uses its upstream registry as a source. The
 * source publishes instances by calling {@link io.rollcall.mock.MockRegistry#hold}. Implementations must be thread-safe
 * and must not block.
 */
public interface InstanceSource {
    /**
     * Notifies the source that the registry is starting.
     *
     * @param hasWaitingClient tests whether an event stream or a blocking query is open for a service or for the list
     *     of services. Such a client causes only one call of {@link #load}, however long it waits.
     */
    default void onRegistryStart(Predicate<String> hasWaitingClient) {}

    /**
     * Loads the instances of a service when a client requests them. The registry delays its response until the returned
     * stage completes. If the source has not published an instance list when the stage completes, the registry responds
     * that the instances are not known yet.
     *
     * @param service the service name
     * @return a stage that completes exceptionally if the upstream registry does not respond
     */
    CompletionStage<?> load(String service);

    /**
     * Notifies the source that a client has requested the list of services, or the instances of all services as Eureka
     * clients do.
     */
    default void onFullFetch() {}

    /**
     * Notifies the source that an instance has registered, changed, left, or sent its first heartbeat to this registry.
     *
     * @param service the service name
     */
    void onServiceChanged(String service);
}
