package io.rollcall.relay;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Converts instances between the types of the relay's embedded server and the types of the SDK. */
final class SiteInstances {
    private static final WarnOnce WARNINGS = new WarnOnce(LoggerFactory.getLogger(SiteInstances.class));

    private SiteInstances() {}

    /**
     * Returns the instance's generation, but at least 1. The SDK would replace a generation of 0 with a generated
     * value.
     */
    static long generation(RegisteredInstance instance) {
        return Math.max(1, instance.generation());
    }

    static ServiceInstance toSdk(RegisteredInstance instance, InstanceStatus status) {
        return ServiceInstance.named(instance.serviceName())
                .id(instance.id())
                .host(instance.ip())
                .port(instance.port())
                .secure(instance.secure())
                .status(status)
                .generation(generation(instance))
                .registeredAt(instance.timestamp())
                .metadata(instance.metadata())
                .build();
    }

    static InstanceStatus status(RegisteredInstance instance) {
        return InstanceStatus.valueOf(instance.status().name());
    }

    /**
     * Converts an upstream instance for the embedded server. Returns null if the server, which validates more strictly
     * than the SDK, rejects the instance.
     *
     * @param service the name that a client has requested. If the upstream registry ignores case, the instance has the
     *     spelling of the relay's first lookup
     */
    static @Nullable RegisteredInstance toServer(String service, ServiceInstance instance) {
        try {
            return new RegisteredInstance(
                    service,
                    instance.id(),
                    instance.host(),
                    instance.port(),
                    instance.secure(),
                    RegisteredStatus.valueOf(instance.status().name()),
                    instance.generation(),
                    instance.registeredAt(),
                    instance.metadata());
        } catch (RejectedRequestException e) {
            WARNINGS.warn(instance + " from the upstream registry is ignored: " + e.getMessage());
            return null;
        }
    }
}
