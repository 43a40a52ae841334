package io.rollcall.spring.internal.call;

import io.rollcall.Rollcall;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Defines the metadata that Spring Cloud sees for an instance. Added keys are never registered. */
public enum MetadataFormat {
    /** Shows the registered metadata. */
    PLAIN,
    /** Adds the keys of Alibaba's starter that its load balancer and custom load balancers require. */
    NACOS;

    /** Returns the format for the primary registry. */
    public static MetadataFormat of(Rollcall rollcall) {
        return RegistryKind.ofPrimary(rollcall) == RegistryKind.NACOS ? NACOS : PLAIN;
    }

    Map<String, String> metadataOf(ServiceInstance instance) {
        if (this == PLAIN) {
            return instance.metadata();
        }
        Map<String, String> metadata = new LinkedHashMap<>(instance.metadata());
        metadata.put("nacos.weight", Double.toString(instance.weight() / (double) ServiceInstance.DEFAULT_WEIGHT));
        metadata.putIfAbsent("nacos.cluster", Objects.requireNonNullElse(instance.zone(), "DEFAULT"));
        metadata.putIfAbsent("nacos.healthy", Boolean.toString(instance.status() == InstanceStatus.UP));
        return metadata;
    }
}
