package io.rollcall.mock.internal.store;

import java.util.Collection;

/**
 * Implements self-preservation, as in Eureka. When many leases are about to expire together, the likely cause is a
 * network failure, so this class suspends expiry.
 *
 * <p>A lease counts as lost if its heartbeat is late, or if the lease expired within the last TTL. Expiry is suspended
 * for all services if more than 15% of all leases are lost. A single lost lease never suspends expiry. Expiry is
 * suspended for one service if more than 50% of that service's leases are lost. The rule for one service applies only
 * to services with at least three instances.
 *
 * <p>Expiry resumes when the lost leases drop to 15% of the leases or to a single lease. Expiry also resumes after the
 * maximum duration of self-preservation. Instances can still deregister while expiry is suspended.
 *
 * <p><b>Concurrency.</b> Only the sweeper calls {@link #update}, and the result is volatile.
 */
final class Preservation {
    private static final double SHARE = 0.15;
    private static final int SMALLEST_SERVICE = 3;

    private final long bound;
    private volatile boolean active;
    private volatile long activations;
    private long activeSince;

    /** @param config the lease settings, which contain the maximum duration of self-preservation */
    Preservation(LeaseConfig config) {
        this.bound = config.preservation().toNanos();
    }

    /** Returns whether expiry is suspended for the service. */
    boolean preserves(ServiceEntry entry) {
        return active || entry.isPreserved();
    }

    /** Returns how often self-preservation has started for the whole registry. */
    long activations() {
        return activations;
    }

    /** Counts the lost leases, and starts or stops self-preservation. */
    void update(Collection<ServiceEntry> entries, LeaseTime time) {
        if (bound == 0) {
            return;
        }
        long now = time.now();
        Census all = new Census();
        for (ServiceEntry entry : entries) {
            Census service = entry.census(time, now);
            decide(entry, service, now);
            all.add(service);
        }
        if (active) {
            active = now - activeSince < bound && all.areTooMany();
        } else if (all.due > 0 && all.areTooMany()) {
            active = true;
            activeSince = now;
            activations++;
        }
    }

    private void decide(ServiceEntry entry, Census service, long now) {
        if (entry.isPreserved()) {
            if (now - entry.preservedSince() >= bound || !service.areTooMany()) {
                entry.preserve(false, now);
            }
        } else if (service.due > 0 && service.before() >= SMALLEST_SERVICE && 2 * service.losses() > service.before()) {
            entry.preserve(true, now);
        }
    }

    /** Counts leases in four categories: total, late, about to expire, and expired within the last TTL. */
    static final class Census {
        long leases;
        long late;
        long due;
        long expired;

        private void add(Census other) {
            leases += other.leases;
            late += other.late;
            due += other.due;
            expired += other.expired;
        }

        private long before() {
            return leases + expired;
        }

        private long losses() {
            return late + expired;
        }

        private boolean areTooMany() {
            return losses() > Math.max(1, (long) (SHARE * before()));
        }
    }
}
