package io.rollcall.mock.instance;

import java.util.Map;

/**
 * An immutable, validated instance in the registry.
 *
 * @param serviceName the name of the service
 * @param id the instance ID, which is unique within the service
 * @param ip the host name, IPv4 address, or IPv6 address without brackets
 * @param port the port, from 1 to 65535
 * @param secure whether clients must connect with TLS
 * @param status the last reported status
 * @param generation a number that increases each time the instance's process starts
 * @param timestamp the registration time, in milliseconds since the epoch
 * @param metadata an immutable map with entries such as version, env, zone and weight
 * @since 0.1
 */
public record RegisteredInstance(
        String serviceName,
        String id,
        String ip,
        int port,
        boolean secure,
        RegisteredStatus status,
        long generation,
        long timestamp,
        Map<String, String> metadata) {

    /**
     * Creates an instance with a copy of the metadata.
     *
     * @throws RejectedRequestException if a value is invalid
     */
    public RegisteredInstance {
        InstanceValidator.service("serviceName", serviceName);
        InstanceValidator.id("instanceId", id);
        InstanceValidator.host(ip);
        InstanceValidator.port(port);
        InstanceValidator.notNegative("generation", generation);
        InstanceValidator.notNegative("timestamp", timestamp);
        metadata = InstanceValidator.metadata(metadata);
    }

    /** Returns a copy of this instance with the given status. */
    public RegisteredInstance withStatus(RegisteredStatus newStatus) {
        return new RegisteredInstance(serviceName, id, ip, port, secure, newStatus, generation, timestamp, metadata);
    }

    /** Returns a copy of this instance with the given registration time, in milliseconds since the epoch. */
    public RegisteredInstance withTimestamp(long newTimestamp) {
        return new RegisteredInstance(serviceName, id, ip, port, secure, status, generation, newTimestamp, metadata);
    }
}
