package io.rollcall.mock.internal.store;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes instances whose leases have expired. Expired instances are removed periodically, and also before each read or
 * write of a service.
 *
 * <p><b>Concurrency.</b> Thread-safe. Each service entry is modified under its lock, and the listener is notified after
 * the lock is released.
 */
final class Expiry {
    private final LeaseTime time;
    private final Preservation preservation;
    private final Capacity capacity;
    private final Revisions revisions;
    private final ChangeListener listener;
    private final LongAdder expirations = new LongAdder();

    Expiry(LeaseTime time, Preservation preservation, Capacity capacity, Revisions revisions, ChangeListener listener) {
        this.time = time;
        this.preservation = preservation;
        this.capacity = capacity;
        this.revisions = revisions;
        this.listener = listener;
    }

    /** Returns whether self-preservation has suspended expiry for the service. */
    boolean isSuspended(ServiceEntry entry) {
        return preservation.preserves(entry);
    }

    /** Returns how often self-preservation has suspended expiry for the whole registry. */
    long suspensions() {
        return preservation.activations();
    }

    /** Returns the total number of expired leases. */
    long count() {
        return expirations.sum();
    }

    void recordExpirations(int count) {
        expirations.add(count);
    }

    void sweep(Collection<ServiceEntry> entries) {
        time.recordSweepStart();
        preservation.update(entries, time);
        entries.forEach(entry -> {
            expireIfDue(entry);
            updateSuspects(entry);
        });
    }

    void expireIfDue(ServiceEntry entry) {
        if (entry.mayHaveExpired(time.now()) && !isSuspended(entry)) {
            expireAndChange(entry, () -> null);
        }
    }

    /**
     * Removes expired leases and then runs {@code change}, while holding the service entry's lock. If the revision has
     * changed, this method notifies the listener after releasing the lock.
     */
    <T extends @Nullable Object> T expireAndChange(ServiceEntry entry, Supplier<T> change) {
        long previousRevision = entry.revision();
        try {
            return entry.withLock(() -> {
                expire(entry);
                return change.get();
            });
        } finally {
            if (entry.revision() != previousRevision) {
                listener.onServiceChanged(entry.name());
            }
        }
    }

    /**
     * Recomputes which instances of the service are suspect. A suspect instance is still listed although its lease is
     * overdue.
     */
    void updateSuspects(ServiceEntry entry) {
        boolean suspended = isSuspended(entry);
        if (suspended || entry.hasGrace() || entry.suspects() > 0) {
            expireAndChange(entry, () -> {
                publishSuspects(entry);
                return null;
            });
        }
    }

    /** Returns whether the lease was in its grace period when it was renewed. */
    static boolean isRenewedInGrace(ServiceEntry entry, Lease lease) {
        return lease.hasGrace() && entry.isSuspect(lease.instance().id());
    }

    /**
     * Recomputes which instances are suspect, and publishes any change. The caller must hold the service entry's lock.
     */
    void publishSuspects(ServiceEntry entry) {
        if (entry.updateSuspects(time, isSuspended(entry))) {
            revisions.publish(entry);
        }
    }

    private void expire(ServiceEntry entry) {
        if (isSuspended(entry)) {
            return;
        }
        List<Lease> expiredLeases = entry.removeExpired(time);
        if (!expiredLeases.isEmpty()) {
            long memory = expiredLeases.stream()
                    .mapToLong(lease -> lease.size().memory())
                    .sum();
            capacity.release(expiredLeases.size(), memory);
            recordExpirations(expiredLeases.size());
            revisions.publish(entry);
        }
    }
}
