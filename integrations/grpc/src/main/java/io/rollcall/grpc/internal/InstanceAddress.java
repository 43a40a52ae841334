package io.rollcall.grpc.internal;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts an instance to a gRPC address group, which carries the instance as an attribute. */
final class InstanceAddress {
    static final Attributes.Key<ServiceInstance> INSTANCE = Attributes.Key.create("rollcall-instance");

    private static final String GRPC = "grpc";
    /** The metadata key that third-party gRPC starters use for the gRPC port in Consul, Eureka and Nacos. */
    private static final String THIRD_PARTY_PORT = "gRPC_port";

    private static final String TLS_NAME = "tls.name";

    private InstanceAddress() {}

    /** Returns whether the instance declares a gRPC port. */
    static boolean declaresPort(ServiceInstance instance) {
        return declaredPort(instance) != null;
    }

    /**
     * Returns the address group of the instance. If the host could not be resolved, the group contains an unresolved
     * address. The connection then reports the instance as unreachable.
     */
    static EquivalentAddressGroup of(ServiceInstance instance, List<InetAddress> known) {
        Integer stated = declaredPort(instance);
        Attributes.Builder attributes = Attributes.newBuilder().set(INSTANCE, instance);
        String name = instance.metadata(TLS_NAME);
        if (name != null) {
            attributes.set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, name);
        }
        int port = stated == null ? instance.port() : stated;
        List<SocketAddress> addresses = known.isEmpty()
                ? List.of(InetSocketAddress.createUnresolved(instance.host(), port))
                : known.stream()
                        .<SocketAddress>map(address -> new InetSocketAddress(address, port))
                        .toList();
        return new EquivalentAddressGroup(addresses, attributes.build());
    }

    private static @Nullable Integer declaredPort(ServiceInstance instance) {
        String other = instance.metadata(THIRD_PARTY_PORT);
        try {
            Integer own = instance.port(GRPC);
            return own != null || other == null
                    ? own
                    : instance.toBuilder()
                            .metadata(Metadata.PORT_PREFIX + GRPC, other)
                            .build()
                            .port(GRPC);
        } catch (IllegalArgumentException e) { // Ignore an invalid port.
            return null;
        }
    }
}
