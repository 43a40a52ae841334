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
    private static final double LOSS_THRESHOLD = 0.15;
    private static final int MIN_SERVICE_SIZE = 3;

    private final long maxDurationNanos;
    private volatile boolean active;
    private volatile long activations;
    private long activeSince;

    /** @param config the lease settings, which contain the maximum duration of self-preservation */
    Preservation(LeaseConfig config) {
        this.maxDurationNanos = config.preservation().toNanos();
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
        if (maxDurationNanos == 0) {
            return;
        }
        long now = time.now();
        LeaseCounts totals = new LeaseCounts();
        for (ServiceEntry entry : entries) {
            LeaseCounts counts = entry.countLeases(time, now);
            updateService(entry, counts, now);
            totals.add(counts);
        }
        if (active) {
            active = now - activeSince < maxDurationNanos && totals.exceedsLossThreshold();
        } else if (totals.expiringLeases > 0 && totals.exceedsLossThreshold()) {
            active = true;
            activeSince = now;
            activations++;
        }
    }

    private void updateService(ServiceEntry entry, LeaseCounts counts, long now) {
        if (entry.isPreserved()) {
            if (now - entry.preservedSince() >= maxDurationNanos || !counts.exceedsLossThreshold()) {
                entry.setPreserved(false, now);
            }
        } else if (counts.expiringLeases > 0
                && counts.total() >= MIN_SERVICE_SIZE
                && 2 * counts.losses() > counts.total()) {
            entry.setPreserved(true, now);
        }
    }

    /** Counts leases in four categories: total, late, about to expire, and expired within the last TTL. */
    static final class LeaseCounts {
        long leases;
        long lateLeases;
        long expiringLeases;
        long expiredLeases;

        private void add(LeaseCounts other) {
            leases += other.leases;
            lateLeases += other.lateLeases;
            expiringLeases += other.expiringLeases;
            expiredLeases += other.expiredLeases;
        }

        private long total() {
            return leases + expiredLeases;
        }

        private long losses() {
            return lateLeases + expiredLeases;
        }

        private boolean exceedsLossThreshold() {
            return losses() > Math.max(1, (long) (LOSS_THRESHOLD * total()));
        }
    }
}
