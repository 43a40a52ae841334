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

/** Where an instance serves gRPC: one group of addresses for each instance, which it has as an attribute. */
final class InstanceAddress {
    static final Attributes.Key<ServiceInstance> INSTANCE = Attributes.Key.create("rollcall-instance");

    private static final String GRPC = "grpc";
    /** As other starters register the port in Consul, Eureka and Nacos. */
    private static final String OF_OTHERS = "gRPC_port";

    private static final String TLS_NAME = "tls.name";

    private InstanceAddress() {}

    /** Whether the instance says which of its ports speaks gRPC. */
    static boolean statesPort(ServiceInstance instance) {
        return statedPort(instance) != null;
    }

    /** An unknown host is tried all the same, so that it fails as one that cannot be reached. */
    static EquivalentAddressGroup of(ServiceInstance instance, List<InetAddress> known) {
        Integer stated = statedPort(instance);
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

    private static @Nullable Integer statedPort(ServiceInstance instance) {
        String other = instance.metadata(OF_OTHERS);
        try {
            Integer own = instance.port(GRPC);
            return own != null || other == null
                    ? own
                    : instance.toBuilder()
                            .metadata(Metadata.PORT_PREFIX + GRPC, other)
                            .build()
                            .port(GRPC);
        } catch (IllegalArgumentException e) { // Not a port: as if it were not there.
            return null;
        }
    }
}
