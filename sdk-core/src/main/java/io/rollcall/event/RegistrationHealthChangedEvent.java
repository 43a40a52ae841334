package io.rollcall.event;

import io.rollcall.registration.Registration;
import org.jspecify.annotations.Nullable;

/**
 * Signals that the combined result of a registration's health checks has changed.
 *
 * @param registration the affected registration
 * @param healthy whether all health checks are up
 * @param reason the names and failure reasons of the checks that are not up, or null if all checks are up
 * @since 0.1
 */
public record RegistrationHealthChangedEvent(
        Registration registration,
        boolean healthy,
        @Nullable String reason) {}
