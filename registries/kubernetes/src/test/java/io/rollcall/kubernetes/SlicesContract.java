package io.rollcall.kubernetes;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.test.RegistryBackendContract;
import java.util.Objects;

/** Runs the backend contract against an API server that holds at most one slice. */
abstract class SlicesContract extends RegistryBackendContract {

    /** Replaces the slice. */
    abstract void put(Slice slice);

    @Override
    protected void add(ServiceInstance instance) {
        put(Slice.of(instance.service(), "1")
                .port("https", instance.port())
                .port("grpc", 9090)
                .pod(instance.id(), instance.host(), "ready", instance.zone()));
    }

    /** Empties the slice, because Kubernetes keeps the slice of a service without endpoints. */
    @Override
    protected void remove(ServiceInstance instance) {
        put(Slice.of(instance.service(), "1"));
    }

    /** Kubernetes requires DNS labels as names, and canonical addresses. */
    @Override
    protected boolean canStore(ServiceInstance instance) {
        return instance.service().matches("[a-z][a-z0-9-]{0,50}")
                && instance.host().matches("[0-9.]+|[0-9a-f:]+::[0-9a-f]+");
    }

    /** Keeps the fields that a slice can hold. */
    @Override
    protected ServiceInstance retainStoredFields(ServiceInstance instance) {
        return ServiceInstance.named(instance.service())
                .id(instance.id())
                .host(instance.host())
                .port(instance.port())
                .secure(true)
                .port("https", instance.port())
                .port("grpc", 9090)
                .zone(Objects.requireNonNullElse(instance.zone(), ""))
                .build();
    }
}
