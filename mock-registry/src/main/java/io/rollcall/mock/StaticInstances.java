package io.rollcall.mock;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.store.InstanceStore;
import java.util.List;

/** The static instances from the registry's configuration. The registry renews their leases itself. Immutable. */
record StaticInstances(InstanceStore store, List<RegistrationRequest> requests) {
    /** Registers each static instance whose ID is not already in use. */
    void register() {
        requests.stream().filter(request -> !isRegistered(request.instance())).forEach(store::register);
    }

    private boolean isRegistered(RegisteredInstance instance) {
        return store.find(instance.serviceName(), instance.id()).isPresent();
    }

    /** Returns whether the given instance matches a static instance by service, ID and generation. */
    boolean contains(RegisteredInstance instance) {
        return requests.stream()
                .map(RegistrationRequest::instance)
                .anyMatch(staticInstance -> staticInstance.serviceName().equals(instance.serviceName())
                        && staticInstance.id().equals(instance.id())
                        && staticInstance.generation() == instance.generation());
    }

    /** Renews the leases of the instances that are still registered. */
    void renew() {
        requests.stream()
                .map(RegistrationRequest::instance)
                .forEach(instance ->
                        store.heartbeat(instance.serviceName(), instance.id(), null, instance.generation()));
    }
}
