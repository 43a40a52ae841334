package io.rollcall.etcd;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.internal.lease.RegistrationKey;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The etcd lease of this process, and the instances that may be attached to it. The key of an abandoned instance does
 * not expire while other instances renew the lease, so this class tracks when such a key must be deleted.
 *
 * <p>All endpoints of a registry share one object, which is thread-safe.
 */
final class SharedLease {
    private final TimeSource time;
    private final Set<RegistrationKey> runningInstances = new HashSet<>();
    private final Map<RegistrationKey, AbandonedInstance> abandonedInstances = new HashMap<>();
    private long id;

    private record AbandonedInstance(ServiceInstance instance, long startNanos) {}

    private SharedLease(TimeSource time) {
        this.time = time;
    }

    static SharedLease of(BackendContext context) {
        return context.scope().get(SharedLease.class, () -> new SharedLease(context.clock()));
    }

    /** Returns the lease id, or 0 before the first registration. The lease may have expired. */
    synchronized long id() {
        return id;
    }

    /** Replaces an expired lease, unless another endpoint has already done so. Returns the lease id to use. */
    synchronized long replace(long expiredId, long grantedId) {
        if (id == expiredId) {
            id = grantedId;
        }
        return id;
    }

    /** Records a running instance. Call this method before a write, because a failed write may have been applied. */
    synchronized void add(ServiceInstance instance) {
        abandonedInstances.remove(RegistrationKey.of(instance));
        runningInstances.add(RegistrationKey.of(instance));
    }

    /** Records that the SDK no longer renews {@code instance}. */
    synchronized void abandon(ServiceInstance instance) {
        if (runningInstances.remove(RegistrationKey.of(instance))) {
            abandonedInstances.put(RegistrationKey.of(instance), new AbandonedInstance(instance, time.nanoTime()));
        }
    }

    synchronized boolean isAbandoned(ServiceInstance instance) {
        return abandonedInstances.containsKey(RegistrationKey.of(instance));
    }

    /** Returns the instances that were abandoned at least {@code ttl} ago. */
    synchronized List<ServiceInstance> findExpired(Duration ttl) {
        long now = time.nanoTime();
        return abandonedInstances.values().stream()
                .filter(entry -> now - entry.startNanos >= ttl.toNanos())
                .map(AbandonedInstance::instance)
                .toList();
    }

    /** Records that the key of an abandoned instance no longer needs to be deleted. */
    synchronized void remove(ServiceInstance instance) {
        abandonedInstances.remove(RegistrationKey.of(instance));
    }
}
