package io.rollcall.mock.internal.store;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.instance.RegisteredStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The mutable state of one service, including its leases.
 *
 * <p><b>Concurrency.</b> Call {@link #put}, {@link #remove}, {@link #removeExpired} and {@link #publish} only inside
 * {@link #withLock}. Leases and the revision are read without the lock. Writes take constant time because they do not
 * build the snapshot. The first reader after a change builds the snapshot.
 */
final class ServiceEntry {
    private static final Comparator<RegisteredInstance> BY_ID = Comparator.comparing(RegisteredInstance::id);

    private final String name;
    private final ReentrantLock lock = new ReentrantLock();
    private final ConcurrentHashMap<String, Lease> leases = new ConcurrentHashMap<>(4);
    /** The total JSON size of all instances. Guarded by the lock. */
    private long jsonBytes;
    /**
     * The earliest time at which any lease of this service can expire. Each scan for expired leases recomputes this
     * time. Adding a lease can move the time earlier.
     */
    private volatile long nextExpiry = Long.MAX_VALUE;

    private final ActivityLog activity;
    private final Departures departures;
    /** The times at which leases expired during the last TTL. Guarded by the lock. */
    private final Deque<Long> expiries = new ArrayDeque<>(0);

    /** Whether any instance of this service has ever had a grace period. */
    private volatile boolean hasGrace;

    private volatile boolean preserved;
    private long preservedSince;
    /** The IDs of the instances that are still listed although their lease is overdue. */
    private volatile Set<String> suspects = Set.of();

    private volatile long revision;
    private volatile boolean published;
    private volatile @Nullable Snapshot snapshot;
    /** The log of recently changed instances. Guarded by the lock. */
    private final RecentChanges recentChanges;
    /** The last computed changes, cached because most subscribers request the same range of revisions. */
    private volatile @Nullable ServiceChanges changes;

    /** @param revision the revision to report until the first change is published */
    ServiceEntry(String name, ActivityLog activity, Departures departures, RecentChanges recentChanges, long revision) {
        this.name = name;
        this.activity = activity;
        this.departures = departures;
        this.revision = revision;
        this.recentChanges = recentChanges;
    }

    String name() {
        return name;
    }

    long revision() {
        return revision;
    }

    /** Returns whether this service has published at least one revision. */
    boolean isPublished() {
        return published;
    }

    boolean isEmpty() {
        return leases.isEmpty();
    }

    /** Returns whether the service is empty and no instance has left within the last two TTLs. */
    boolean isInactive(LeaseTime time) {
        return leases.isEmpty()
                && departures.list().stream()
                        .noneMatch(departure -> time.isWithin(2, departure.timeNanos(), time.now()));
    }

    @Nullable
    Lease lease(String instanceId) {
        return leases.get(instanceId);
    }

    /** Returns a live view of the leases. */
    Collection<Lease> leases() {
        return leases.values();
    }

    /** Runs {@code action} while holding this entry's lock. */
    <T extends @Nullable Object> T withLock(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /** Adds an instance, replacing any instance with the same ID. The caller must hold the lock. */
    void put(RegisteredInstance instance, InstanceSize size, LeaseTime time, Origin origin) {
        long now = time.now();
        Lease previousLease = leases.get(instance.id());
        Lease sameGenerationLease =
                previousLease != null && previousLease.instance().generation() == instance.generation()
                        ? previousLease
                        : null;
        Lease lease = new Lease(
                instance,
                size,
                time,
                sameGenerationLease == null ? now : sameGenerationLease.registeredNanos(),
                now,
                origin,
                sameGenerationLease);
        if (lease.hasGrace()) {
            hasGrace = true;
        }
        leases.put(instance.id(), lease);
        if (previousLease != null && previousLease.instance().equals(instance)) {
            recentChanges.add(instance.id());
        } else {
            recordChange(
                    instance.id(), previousLease == null ? "joined" : describe(previousLease.instance(), instance));
        }
        jsonBytes += size.json();
        departures.removeIf(departure -> departure.id().equals(instance.id()));
        if (previousLease != null) {
            previousLease.end();
            jsonBytes -= previousLease.size().json();
        }
        nextExpiry = Math.min(nextExpiry, lease.removalTime(time));
    }

    /** Sets a status for an operator, without renewing the lease. The caller must hold the lock. */
    void overrideStatus(Lease lease, RegisteredStatus status) {
        RegisteredInstance instance = lease.instance();
        recordChange(instance.id(), instance.status() + " → " + status + " by an operator");
        lease.setInstance(instance.withStatus(status));
    }

    private void recordChange(String id, String description) {
        recentChanges.add(id);
        activity.add(name, id, description);
    }

    private static String describe(RegisteredInstance previous, RegisteredInstance current) {
        StringJoiner changes = new StringJoiner(", ").setEmptyValue("updated its registration");
        if (previous.generation() != current.generation()) {
            changes.add("registered again");
        }
        if (previous.status() != current.status()) {
            changes.add(previous.status() + " → " + current.status());
        }
        if (!previous.ip().equals(current.ip()) || previous.port() != current.port()) {
            changes.add("changed its address");
        }
        if (!previous.metadata().equals(current.metadata())) {
            changes.add("changed its metadata");
        }
        return changes.toString();
    }

    /** Ends a lease and removes its instance. The caller must hold the lock. */
    void remove(Lease lease, Departure.Reason reason, String description, long now) {
        lease.end();
        removeLease(lease, reason, description, now);
    }

    /** Discards the departure records and the change log when the service is evicted. */
    void clearHistory() {
        departures.removeIf(departure -> true);
        recentChanges.clear();
    }

    private void removeLease(Lease lease, Departure.Reason reason, String description, long now) {
        RegisteredInstance instance = lease.instance();
        leases.remove(instance.id(), lease);
        activity.add(name, instance.id(), description);
        addDeparture(instance, reason, now);
        jsonBytes -= lease.size().json();
    }

    /** Tells clients why an instance is not listed. The caller must hold the lock. */
    void addDeparture(RegisteredInstance instance, Departure.Reason reason, long now) {
        recentChanges.add(instance.id());
        departures.removeIf(departure -> departure.id().equals(instance.id()));
        departures.add(new Departure(instance.id(), instance.generation(), reason, now));
    }

    /** Returns the estimated JSON size of the instance list. The caller must hold the lock. */
    long jsonBytes() {
        return jsonBytes;
    }

    /** Returns whether any lease could have expired by now. */
    boolean mayHaveExpired(long now) {
        return now >= nextExpiry;
    }

    /** Removes and returns the expired leases. The caller must hold the lock. */
    List<Lease> removeExpired(LeaseTime time) {
        long now = time.now();
        if (!mayHaveExpired(now)) {
            return List.of();
        }
        long earliestExpiry = Long.MAX_VALUE;
        List<Lease> expiredLeases = new ArrayList<>();
        for (Lease lease : leases.values()) {
            long silentSeconds = TimeUnit.NANOSECONDS.toSeconds(lease.silentNanos(now));
            if (lease.endIfExpired(time, now)) {
                String silence = silentSeconds + " s" + (lease.isRestored() ? " since the restart" : "");
                removeLease(lease, time.expiryReason(), "expired: no heartbeat for " + silence, now);
                expiredLeases.add(lease);
                expiries.addLast(now);
            } else {
                earliestExpiry = Math.min(earliestExpiry, lease.removalTime(time));
            }
        }
        nextExpiry = earliestExpiry;
        return expiredLeases;
    }

    /** Counts the leases for self-preservation, and discards old departures. */
    Preservation.LeaseCounts countLeases(LeaseTime time, long now) {
        return withLock(() -> {
            departures.removeIf(departure -> !time.isWithin(2, departure.timeNanos(), now));
            expiries.removeIf(expiryNanos -> !time.isWithin(1, expiryNanos, now));
            Preservation.LeaseCounts counts = new Preservation.LeaseCounts();
            counts.expiredLeases = expiries.size();
            for (Lease lease : leases.values()) {
                counts.leases += lease.isHeld() ? 0 : 1;
                if (lease.isLate(time, now)) {
                    counts.lateLeases++;
                    counts.expiringLeases += lease.isAboutToExpire(time, now) ? 1 : 0;
                }
            }
            return counts;
        });
    }

    /** Suspends or resumes expiry for this service. Only the sweeper calls this method. */
    void setPreserved(boolean preserved, long now) {
        this.preserved = preserved;
        preservedSince = now;
    }

    boolean isPreserved() {
        return preserved;
    }

    long preservedSince() {
        return preservedSince;
    }

    /** Recomputes which instances are suspect, and returns whether that set changed. The caller must hold the lock. */
    boolean updateSuspects(LeaseTime time, boolean expirySuspended) {
        Set<String> overdueIds = new TreeSet<>();
        if (expirySuspended || hasGrace) {
            long now = time.now();
            leases.forEach((id, lease) -> {
                if ((expirySuspended || lease.hasGrace()) && lease.isOverdue(time, now)) {
                    overdueIds.add(id);
                }
            });
        }
        boolean changed = !overdueIds.equals(suspects);
        if (changed) {
            suspects.stream()
                    .filter(id -> !overdueIds.contains(id) && leases.containsKey(id))
                    .forEach(id -> recordChange(id, "is no longer suspect"));
            overdueIds.stream()
                    .filter(id -> !isSuspect(id))
                    .forEach(id -> recordChange(id, "became suspect: heartbeats are missing"));
        }
        suspects = changed ? Set.copyOf(overdueIds) : suspects;
        return changed;
    }

    int suspects() {
        return suspects.size();
    }

    boolean isSuspect(String instanceId) {
        return suspects.contains(instanceId);
    }

    /** Returns whether a grace period could keep an overdue instance listed, even without self-preservation. */
    boolean hasGrace() {
        return hasGrace;
    }

    /**
     * Publishes the pending changes as {@code newRevision}. {@link Revisions} calls this method under the entry's lock.
     */
    void publish(long newRevision) {
        published = true;
        recentChanges.publish(newRevision);
        revision = newRevision;
    }

    /** Returns a consistent summary of the service, or an empty result if the service has no instances. */
    Optional<RegisteredService> summary() {
        return withLock(() -> leases.isEmpty()
                ? Optional.empty()
                : Optional.of(new RegisteredService(name, leases.size(), revision)));
    }

    /** Returns the snapshot for the current revision. */
    Snapshot snapshot() {
        Snapshot cachedSnapshot = snapshot;
        if (cachedSnapshot != null && cachedSnapshot.revision() == revision) {
            return cachedSnapshot;
        }
        return withLock(() -> {
            List<RegisteredInstance> instances =
                    leases.values().stream().map(Lease::instance).sorted(BY_ID).toList();
            Snapshot newSnapshot = new Snapshot(
                    name, revision, instances, suspects, departures.list(), jsonBytes, new ServiceState.Rendered());
            snapshot = newSnapshot;
            return newSnapshot;
        });
    }

    /**
     * Returns the changes since a revision. Returns null if the caller needs a full snapshot instead. A snapshot is
     * needed if the revision is too old, or if more than 50% of the instances have changed.
     */
    @Nullable
    ServiceChanges changes(long baseRevision) {
        ServiceChanges cachedChanges = changes;
        if (cachedChanges != null
                && cachedChanges.baseRevision() == baseRevision
                && cachedChanges.revision() == revision) {
            return cachedChanges;
        }
        return withLock(() -> {
            Set<String> ids = recentChanges.changedIdsSince(baseRevision);
            return ids == null || 2 * ids.size() > leases.size() ? null : buildChanges(baseRevision, ids);
        });
    }

    private ServiceChanges buildChanges(long baseRevision, Set<String> ids) {
        Map<String, Departure.Reason> reasons = new HashMap<>();
        departures.list().forEach(departure -> reasons.put(departure.id(), departure.reason()));
        List<RegisteredInstance> changedInstances = new ArrayList<>();
        List<ServiceChanges.Removed> removals = new ArrayList<>();
        long size = 0;
        for (String id : ids) {
            Lease lease = leases.get(id);
            if (lease == null) {
                removals.add(new ServiceChanges.Removed(id, reasons.get(id)));
            } else {
                changedInstances.add(lease.instance());
                size += lease.size().json();
            }
        }
        ServiceChanges newChanges = new ServiceChanges(
                name, revision, baseRevision, changedInstances, suspects, removals, size, new ServiceState.Rendered());
        changes = newChanges;
        return newChanges;
    }
}
