package io.rollcall.internal.lease;

import io.rollcall.registry.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a lease is valid. Each request that the registry acknowledges makes the lease valid for one TTL. The
 * TTL is counted from the time at which the request was sent. Times are monotonic nanoseconds. This class is not
 * thread-safe, and is guarded by its {@link LeaseLoop}.
 */
final class LeaseValidity {
    private static final int HEARTBEATS_BETWEEN_CHECKS = 10;

    private @Nullable Lease lease;
    private boolean valid;
    private boolean everValid;
    private boolean maybeRegistered;
    private long confirmedNanos;
    private int heartbeats;

    /** Records that the registry acknowledged a registration sent at {@code sentNanos}. */
    void recordRegistration(Lease grantedLease, long sentNanos) {
        heartbeats = 0;
        confirm(grantedLease, sentNanos);
    }

    /**
     * Records that the registry acknowledged a renewal. If {@code grantedLease} is null, the previous TTL and heartbeat
     * interval still apply.
     */
    void recordRenewal(@Nullable Lease grantedLease, long sentNanos) {
        heartbeats++;
        confirm(grantedLease == null ? lease : grantedLease, sentNanos);
    }

    private void confirm(@Nullable Lease currentLease, long sentNanos) {
        lease = currentLease;
        valid = true;
        everValid = true;
        confirmedNanos = sentNanos;
    }

    /** Records that a failed registration request may still have reached the registry. */
    void markMaybeRegistered() {
        maybeRegistered = true;
    }

    /** Marks the lease as lost, because the registry does not know the instance. */
    void markLost() {
        valid = false;
    }

    /** Returns whether the registry has acknowledged the instance within the TTL. */
    boolean isValid(long now) {
        return valid && now - confirmedNanos <= LeaseTiming.ttlNanos(lease);
    }

    /** Returns whether the lease is valid, and marks an expired lease as lost. */
    boolean revalidate(long now) {
        valid = isValid(now);
        return valid;
    }

    /**
     * Returns false if the lease has been marked as lost. Unlike {@code isValid}, this method does not check whether
     * the TTL has passed.
     */
    boolean isNotReportedLost() {
        return valid;
    }

    boolean wasEverValid() {
        return everValid;
    }

    /** Returns whether the registry may still list the instance. */
    boolean mayBeListed() {
        return everValid || maybeRegistered;
    }

    /** Returns whether the next heartbeat should also verify that the registry lists the instance. */
    boolean isCheckDue() {
        return heartbeats % HEARTBEATS_BETWEEN_CHECKS == HEARTBEATS_BETWEEN_CHECKS - 1;
    }

    /** Returns the most recently granted lease, or null if there is none. */
    @Nullable
    Lease lease() {
        return lease;
    }
}
