package io.rollcall.event;

import io.rollcall.registration.Registration;

/**
 * Signals that the state of a registration has changed.
 *
 * @param registration the affected registration
 * @param before the previous state
 * @param after the new state
 * @since 0.1
 */
public record RegistrationStateChangedEvent(
        Registration registration, Registration.State before, Registration.State after) {}
