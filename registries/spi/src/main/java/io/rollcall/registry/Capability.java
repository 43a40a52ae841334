package io.rollcall.registry;

import io.rollcall.model.Experimental;

/**
 * An optional feature of a registry. Each backend declares its capabilities, and the SDK emulates some of the missing
 * features.
 *
 * @see RegistryBackend#capabilities()
 * @since 0.1
 */
@Experimental
public enum Capability {
    /**
     * The backend can register instances. Without this capability, the instance list is maintained externally, for
     * example by a platform or in a file. An attempt to register then fails immediately, and probes report only the
     * result of the health checks.
     */
    REGISTRATION,

    /**
     * The registry stores the status of an instance, so callers can see that the instance is starting or draining.
     * Without this capability, an instance is registered only while it is UP. To drain without this capability, an
     * instance deregisters first and then waits for its callers to finish.
     */
    STATUS,

    /**
     * The registry itself rejects a registration if a newer generation of the same instance is registered. The check
     * and the write are atomic. Without this capability, the backend checks the generation in a separate read before it
     * writes.
     */
    FENCING,

    /**
     * The registry pushes changes as they happen. Without this capability, the SDK polls the registry, and service
     * snapshots are marked as polled.
     */
    PUSH
}
