package io.rollcall.event;

import io.rollcall.model.Experimental;
import io.rollcall.registration.Registration;

/**
 * Signals that the application has added a registration.
 *
 * @param registration the new registration
 * @since 0.1
 */
@Experimental
public record RegistrationAddedEvent(Registration registration) {}
