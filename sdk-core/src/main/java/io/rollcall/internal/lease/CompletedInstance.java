package io.rollcall.internal.lease;

import io.rollcall.model.ServiceInstance;

/**
 * An instance with defaults for what the user left unset. Rollcall may later change a value that it chose, but never a
 * value that the user chose.
 *
 * @param instance has no host while the host is not known yet
 */
public record CompletedInstance(
        ServiceInstance instance, boolean hasDefaultId, boolean hasDefaultHost, boolean hasDefaultGeneration) {}
