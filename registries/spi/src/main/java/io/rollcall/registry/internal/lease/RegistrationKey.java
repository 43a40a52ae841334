package io.rollcall.registry.internal.lease;

import io.rollcall.model.ServiceInstance;

/**
 * Identifies one registration. The key includes the generation, because a process may register an id again while the
 * old registration is closing.
 */
public record RegistrationKey(String service, String id, long generation) {
    /** Returns the key of the registration of {@code instance}. */
    public static RegistrationKey of(ServiceInstance instance) {
        return new RegistrationKey(instance.service(), instance.id(), instance.generation());
    }
}
