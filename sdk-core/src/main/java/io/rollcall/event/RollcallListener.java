package io.rollcall.event;

import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceHealthChangedEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.loadbalancer.event.PanicEvent;

/**
 * A listener for the events of a {@link io.rollcall.Rollcall} and its load balancers. Listeners are useful for logging,
 * alerts and tests. Add a listener with {@link io.rollcall.RollcallBuilder#listener}. All methods do nothing by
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
 * fast, non-blocking and thread-safe. The methods for ejections and panic mode may run under a load balancer's lock,
 * and must not call Rollcall. If a listener throws an exception, Rollcall logs it and continues.
 *
 * @since 0.1
 */
public interface RollcallListener {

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
    default void onRegistrationHealthChanged(RegistrationHealthChangedEvent event) {}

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
     * Called when the watch connects or disconnects. The watch is the connection over which the registry pushes
     * changes.
     *
     * @param event the new connection state
     */
    default void onWatchChanged(WatchChangedEvent event) {}

    /**
     * Called when one attempt of a load-balanced call completes.
     *
     * @param event the instance, the outcome and the duration
     */
    default void onCallAttempt(CallAttemptEvent event) {}

    /** Called when an instance becomes degraded or recovers. */
    default void onInstanceHealthChanged(InstanceHealthChangedEvent event) {}

    /** Called when an instance is ejected. New calls avoid the instance, except in panic mode. */
    default void onInstanceEjected(InstanceEjectedEvent event) {}

    /** Called when an ejected instance receives calls again. */
    default void onInstanceReturned(InstanceReturnedEvent event) {}

    /**
     * Called when calls go to ejected instances, because too few other instances are left. The event repeats each time
     * the routing changes.
     */
    default void onPanic(PanicEvent event) {}
}
