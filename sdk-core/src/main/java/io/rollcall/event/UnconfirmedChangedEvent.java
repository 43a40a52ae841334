package io.rollcall.event;

import io.rollcall.model.UnconfirmedInstances;

/**
 * Signals that the set of unconfirmed instances of a service has changed. An instance is unconfirmed if Rollcall uses
 * it although the registry receives no heartbeats from it.
 *
 * <p>This event occurs when the network between the registry and the instances fails or recovers. The event also occurs
 * when Rollcall drops an unconfirmed instance that refused a connection.
 *
 * @param service the name of the service
 * @param before the previous unconfirmed instances
 * @param after the current unconfirmed instances
 * @since 0.1
 */
public record UnconfirmedChangedEvent(String service, UnconfirmedInstances before, UnconfirmedInstances after) {}
