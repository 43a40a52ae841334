package io.rollcall.event;

import io.rollcall.model.Experimental;
import io.rollcall.model.ServiceSnapshot;

/**
 * Signals that the registry has updated or confirmed the instances of a service.
 *
 * @param snapshot the new snapshot
 * @since 0.1
 */
@Experimental
public record ServiceRefreshedEvent(ServiceSnapshot snapshot) {}
