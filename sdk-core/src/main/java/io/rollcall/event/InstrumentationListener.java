package io.rollcall.event;

import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceHealthChangedEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.event.PanicEvent;
import io.rollcall.model.Experimental;

/**
 * A {@link RollcallListener} that also receives the detailed events from which metrics are made. Add it like any other
 * listener. All methods do nothing by default, and the threading rules of {@code RollcallListener} apply.
 *
 * @since 0.1
 */
@Experimental
public interface InstrumentationListener extends RollcallListener, LoadBalancerListener {

    /**
     * Called after the application has added a registration. The state of the registration may already have changed. If
     * fail-fast is enabled, the first registration has already completed.
     *
     * @param event the new registration
     */
    default void onRegistrationAdded(RegistrationAddedEvent event) {}

    /**
     * Called when a heartbeat or another registration request is late by more than a third of the lease TTL. The usual
     * causes are a stalled JVM and an unresponsive registry.
     *
     * @param event the registration and the delay
     */
    default void onHeartbeatOverdue(HeartbeatOverdueEvent event) {}

    /**
     * Called at startup, once for each registry that is used for discovery.
     *
     * @param event the endpoints of the registry
     */
    default void onRegistryAdded(RegistryAddedEvent event) {}

    /**
     * Called when a request to the registry succeeds or fails.
     *
     * @param event the operation, its duration and any failure
     */
    default void onRegistryCall(RegistryCallEvent event) {}

    /**
     * Called when the registry updates or confirms the instances of a service, even if nothing has changed.
     *
     * @param event the new snapshot
     */
    default void onServiceRefreshed(ServiceRefreshedEvent event) {}

    /**
     * Called when Rollcall starts to watch a service. This event precedes all load balancer events for the service.
     *
     * @param event the name of the service
     */
    default void onServiceWatched(ServiceWatchedEvent event) {}

    /**
     * Called when the bulkhead of a service is created. This event follows {@link #onServiceWatched}, and may occur
     * more than once for a service.
     *
     * @param event the service and the usage of its bulkhead
     */
    default void onBulkheadCreated(BulkheadCreatedEvent event) {}

    /**
     * Called for each retry or hedge that Rollcall does not send, in order to protect the service.
     *
     * @param event the service and the limit that applied
     */
    default void onRetrySuspended(RetrySuspendedEvent event) {}

    /**
     * Called when Rollcall evicts an unused service that has no instances, and stops watching it.
     *
     * @param event the name of the service
     */
    default void onServiceEvicted(ServiceEvictedEvent event) {}

    /**
     * Called when Rollcall ignores registry entries that are invalid or outside the allowed networks.
     *
     * @param event the service and the number of ignored entries
     */
    default void onInvalidEntries(InvalidEntriesEvent event) {}

    /**
     * Called when the watch receives an error or invalid data for a service. The watch stays open.
     *
     * @param event the service and the failure
     */
    default void onWatchFailed(WatchFailedEvent event) {}

    @Override
    default void onInstanceHealthChanged(InstanceHealthChangedEvent event) {}

    @Override
    default void onInstanceEjected(InstanceEjectedEvent event) {}

    @Override
    default void onInstanceReturned(InstanceReturnedEvent event) {}

    @Override
    default void onPanic(PanicEvent event) {}
}
