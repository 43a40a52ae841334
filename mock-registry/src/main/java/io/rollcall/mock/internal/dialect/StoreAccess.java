package io.rollcall.mock.internal.dialect;

import io.rollcall.mock.fault.FaultEffect;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.relay.InstanceSource;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.LeaseInfo;
import io.rollcall.mock.internal.store.Origin;
import io.rollcall.mock.internal.store.Snapshot;
import io.rollcall.mock.internal.store.UpdateResult;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Gives one request access to the instance store, and applies any fault that was injected into the request.
 * Thread-safe.
 *
 * @param store the underlying store
 * @param origin whether the request came from a client or a relay
 * @param fault the injected effect, or null if no fault applies
 * @param source the source of the instances that are not registered here, or null if there is none
 */
public record StoreAccess(
        InstanceStore store,
        Origin origin,
        FaultEffect.@Nullable Kind fault,
        @Nullable InstanceSource source) {
    /** Returns whether an injected fault requires empty instance lists. */
    public boolean isEmptied() {
        return fault == FaultEffect.Kind.EMPTY_LIST;
    }

    /** Returns whether an injected fault changes the instance lists that the client receives. */
    public boolean altersLists() {
        return isEmptied() || fault == FaultEffect.Kind.STALE_REVISION;
    }

    public RegisteredInstance register(RegistrationRequest request) {
        return isIgnored() ? request.instance() : store.register(request, origin);
    }

    /** See {@link InstanceStore#mergeRegistration}. */
    public void mergeRegistration(
            String service, String id, Function<@Nullable RegisteredInstance, RegistrationRequest> requestFactory) {
        if (!isIgnored()) {
            store.mergeRegistration(service, id, requestFactory, origin);
        }
    }

    /** Renews the lease of an instance, even if the instance is in its grace period. */
    public UpdateResult renew(String service, String id) {
        return heartbeat(service, id, null, InstanceStore.ANY_GENERATION);
    }

    public UpdateResult heartbeat(String service, String id, @Nullable RegisteredStatus status, long generation) {
        applyLoseLeaseFault(service, id);
        return isIgnored() ? UpdateResult.DONE : store.heartbeat(service, id, status, generation, origin);
    }

    public UpdateResult update(String service, String id, UnaryOperator<RegisteredInstance> change) {
        applyLoseLeaseFault(service, id);
        return isIgnored() ? UpdateResult.DONE : store.update(service, id, change);
    }

    /** Removes an instance, regardless of its generation. */
    public UpdateResult deregister(String service, String id) {
        return deregister(service, id, InstanceStore.ANY_GENERATION);
    }

    public UpdateResult deregister(String service, String id, long generation) {
        return isIgnored() ? UpdateResult.DONE : store.deregister(service, id, generation, origin);
    }

    /** Returns the current instances of a service. The snapshot of an unknown service is empty. */
    public Snapshot snapshot(String service) {
        Snapshot snapshot = store.snapshot(service);
        if (isEmptied()) {
            return snapshot.empty();
        }
        return fault == FaultEffect.Kind.STALE_REVISION ? snapshot.stale() : snapshot;
    }

    public List<LeaseInfo> leases(String service) {
        return store.leases(service);
    }

    /** Returns the services that have instances, sorted by name, and notifies the source that a client lists them. */
    public List<RegisteredService> services() {
        if (source != null) {
            source.onFullFetch();
        }
        return isEmptied() ? List.of() : store.services();
    }

    public long revision() {
        return fault == FaultEffect.Kind.STALE_REVISION ? 0 : store.revision();
    }

    private void applyLoseLeaseFault(String service, String id) {
        if (fault == FaultEffect.Kind.LOSE_LEASE) {
            store.expire(service, id, "lost its lease through an injected fault");
        }
    }

    private boolean isIgnored() {
        return fault == FaultEffect.Kind.IGNORE;
    }
}
