package io.rollcall.mock.internal.store;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The read-only API of the store. Thread-safe. See {@link InstanceStore} for the locking rules. */
public abstract sealed class InstanceQueries permits InstanceStore {
    final ConcurrentHashMap<String, ServiceEntry> entries = new ConcurrentHashMap<>();
    final Revisions revisions = new Revisions(entries);
    final Capacity capacity;
    final LeaseTime time;
    final Expiry expiry;
    /** The services that are still waiting for an instance list from the upstream registry. */
    final Set<String> awaitedServices = ConcurrentHashMap.newKeySet();

    InstanceQueries(LeaseTime time, LeaseConfig leases, StoreLimits limits, ChangeListener listener) {
        this.time = time;
        this.capacity = new Capacity(limits);
        this.expiry = new Expiry(time, new Preservation(leases), capacity, revisions, listener);
    }

    /** Returns the entry of a service after removing its expired instances. Returns null if the service is unknown. */
    final @Nullable ServiceEntry entry(String service) {
        ServiceEntry entry = entries.get(service);
        if (entry != null) {
            expiry.expireIfDue(entry);
        }
        return entry;
    }

    /** Returns the current instances of a service. The snapshot of an unknown service is empty. */
    public Snapshot snapshot(String service) {
        ServiceEntry entry = entry(service);
        return entry == null ? Snapshot.empty(service, revisions.unknownServiceRevision()) : entry.snapshot();
    }

    /**
     * Returns the changes to a service since a revision. Returns null if the caller needs a full snapshot instead. A
     * snapshot is needed if the revision is too old, or if more than 50% of the instances have changed.
     */
    public @Nullable ServiceChanges changes(String service, long baseRevision) {
        ServiceEntry entry = entry(service);
        return entry == null ? null : entry.changes(baseRevision);
    }

    /** Finds a registered instance by ID. */
    public Optional<RegisteredInstance> find(String service, String id) {
        return Optional.ofNullable(entry(service)).map(entry -> entry.lease(id)).map(Lease::instance);
    }

    /** Returns the leases of a service, sorted by instance ID. */
    public List<LeaseInfo> leases(String service) {
        ServiceEntry entry = entry(service);
        if (entry == null) {
            return List.of();
        }
        long now = time.now();
        List<LeaseInfo> result = new ArrayList<>();
        entry.leases().forEach(lease -> lease.info(time, now).ifPresent(result::add));
        result.sort(Comparator.comparing(LeaseInfo::id));
        return result;
    }

    /** Returns the IDs of a service's instances that have no lease. */
    public List<String> heldIds(String service) {
        ServiceEntry entry = entry(service);
        return entry == null
                ? List.of()
                : entry.leases().stream()
                        .filter(Lease::isHeld)
                        .map(lease -> lease.instance().id())
                        .toList();
    }

    /** Returns the services that have instances, sorted by name. */
    public List<RegisteredService> services() {
        List<RegisteredService> result = new ArrayList<>();
        for (ServiceEntry entry : entries.values()) {
            expiry.expireIfDue(entry);
            entry.summary().ifPresent(result::add);
        }
        result.sort(Comparator.comparing(RegisteredService::name));
        return result;
    }

    /** Returns a live view of all service names, including some services that no longer have instances. */
    public Set<String> names() {
        return Collections.unmodifiableSet(entries.keySet());
    }

    /** Returns {@code service}, followed by the service names that differ from it only in case. */
    public List<String> spellings(String service) {
        return Stream.concat(Stream.of(service), names().stream().filter(service::equalsIgnoreCase))
                .distinct()
                .toList();
    }

    /** Returns the registry's revision. Snapshots read after this call include every change up to that revision. */
    public long revision() {
        return revisions.latestPublished();
    }

    /** Returns the revision of a service without building a snapshot, or -1 if its instances are not known yet. */
    public long revision(String service) {
        ServiceEntry entry = entries.get(service);
        if (isAwaited(service)) {
            return -1;
        }
        return entry == null ? revisions.unknownServiceRevision() : entry.revision();
    }

    /** Returns whether the registry is still waiting for the upstream registry to report the service. */
    public boolean isAwaited(String service) {
        if (!awaitedServices.contains(service)) {
            return false;
        }
        ServiceEntry entry = entry(service);
        return entry == null || entry.isInactive(time);
    }

    /** Returns the number of instances that are still listed although their lease is overdue. */
    public int suspects() {
        return entries.values().stream().mapToInt(ServiceEntry::suspects).sum();
    }

    /** Returns the number of services whose expiry self-preservation has suspended. */
    public long preservedServices() {
        return entries.values().stream()
                .filter(entry -> !entry.isEmpty() && expiry.isSuspended(entry))
                .count();
    }

    /** Returns how often self-preservation has suspended expiry for the whole registry. */
    public long preservations() {
        return expiry.suspensions();
    }

    /** Returns the number of instances, including expired instances that have not been removed yet. */
    public int instances() {
        return capacity.instances();
    }

    /** Returns the estimated memory of all instances, in bytes. */
    public long bytes() {
        return capacity.bytes();
    }

    /** Returns the total number of expired leases. */
    public long expirations() {
        return expiry.count();
    }

    /** Returns the number of services in memory, including empty services. */
    int entryCount() {
        return entries.size();
    }
}
