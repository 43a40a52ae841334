package io.rollcall.event;

import io.rollcall.loadbalancer.event.LoadBalancerListener;

/**
 * A listener for the events of a {@link io.rollcall.Rollcall} and its load balancers. Listeners are useful for metrics,
 * logging and tests. Add a listener with {@link io.rollcall.RollcallBuilder#listener}. All methods do nothing by
 * default, so you only override the methods that you need.
 *
 * <pre>{@code
 * Rollcall.builder().registry(url).listener(new RollcallListener() {
 *     public void onRegistrationStateChanged(RegistrationStateChangedEvent event) {
 *         log.info("{} → {}", event.before(), event.after());
 *     }
 * })
 * }</pre>
 *
 * <p>Each method is called on the thread that caused the event, and calls may be concurrent. Implementations must be
 * fast, non-blocking and thread-safe. If a listener throws an exception, Rollcall logs it and continues.
 *
 * @since 0.1
 */
public interface RollcallListener extends LoadBalancerListener {

    /**
     * Called after the application has added a registration. The state of the registration may already have changed. If
     * fail-fast is enabled, the first attempt has already completed.
     *
     * @param event the new registration
     */
    default void onRegistrationAdded(RegistrationAddedEvent event) {}

    /**
     * Called when the state of a registration changes. The events of each registration arrive in order.
     *
     * @param event the registration with its previous and new state
     */
    default void onRegistrationStateChanged(RegistrationStateChangedEvent event) {}

    /**
     * Called when the combined result of a registration's health checks changes. The result includes the process-wide
     * checks.
     *
     * @param event the registration and the new result
     */
    default void onHealthChanged(HealthChangedEvent event) {}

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
    default void onRegistryRead(RegistryReadEvent event) {}

    /**
     * Called when a request to the registry succeeds or fails.
     *
     * @param event the operation, its duration and any failure
     */
    default void onRegistryCall(RegistryCallEvent event) {}

    /**
     * Called when instances of a service are added, removed or changed.
     *
     * @param event the previous snapshot, the new snapshot and their differences
     */
    default void onServiceChanged(ServiceChangedEvent event) {}

    /**
     * Called when the set of unconfirmed instances of a service changes. An instance is unconfirmed if Rollcall uses it
     * although the registry receives no heartbeats from it. If the instance list also changed,
     * {@link #onServiceChanged} is called first.
     *
     * @param event the service with its previous and new unconfirmed instances
     */
    default void onUnconfirmedChanged(UnconfirmedChangedEvent event) {}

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
    default void onServiceFollowed(ServiceFollowedEvent event) {}

    /**
     * Called when the bulkhead of a service is created. This event follows {@link #onServiceFollowed}, and may occur
     * more than once for a service.
     *
     * @param event the service and the usage of its bulkhead
     */
    default void onBulkheadCreated(BulkheadCreatedEvent event) {}

    /**
     * Called when Rollcall evicts an unused service that has no instances, and stops watching it.
     *
     * @param event the name of the service
     */
    default void onServiceForgotten(ServiceForgottenEvent event) {}

    /**
     * Called when Rollcall ignores registry entries that are invalid or outside the allowed networks.
     *
     * @param event the service and the number of ignored entries
     */
    default void onEntriesRefused(EntriesRefusedEvent event) {}

    /**
     * Called when the watch connects or disconnects. The watch is the connection over which the registry pushes
     * changes.
     *
     * @param event the new connection state
     */
    default void onWatchChanged(WatchChangedEvent event) {}

    /**
     * Called when the watch receives an error or invalid data for a service. The watch stays open.
     *
     * @param event the service and the failure
     */
    default void onWatchFailed(WatchFailedEvent event) {}

    /**
     * Called when one attempt of a load-balanced call completes.
     *
     * @param event the instance, the outcome and the duration
     */
    default void onCallAttempt(CallAttemptEvent event) {}
}
