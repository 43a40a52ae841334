package io.rollcall.event;

import io.rollcall.model.Experimental;
import io.rollcall.registration.Registration;
import java.time.Duration;

/**
 * Signals that a heartbeat or another registration request is late by more than a third of the lease TTL.
 *
 * @param registration the affected registration
 * @param overdue how late the request was when Rollcall detected the delay
 * @since 0.1
 */
@Experimental
public record HeartbeatOverdueEvent(Registration registration, Duration overdue) {}
