package io.rollcall.relay;

import io.rollcall.mock.instance.RefusedException;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Instances as the relay's server has them, and as the SDK has them. */
final class SiteInstances {
    private static final OnceEach WARNINGS = new OnceEach(LoggerFactory.getLogger(SiteInstances.class));

    private SiteInstances() {}

    /** Generations begin with 1 for the SDK, which would choose one for an instance without. */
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

    /** Null if the server refuses it: its rules are stricter than those of some registries. */
    static @Nullable RegisteredInstance toServer(ServiceInstance instance) {
        try {
            return new RegisteredInstance(
                    instance.service(),
                    instance.id(),
                    instance.host(),
                    instance.port(),
                    instance.secure(),
                    RegisteredStatus.valueOf(instance.status().name()),
                    instance.generation(),
                    instance.registeredAt(),
                    instance.metadata());
        } catch (RefusedException e) {
            WARNINGS.warn(instance + " of the registry upstream is left out: " + e.getMessage());
            return null;
        }
    }
}
