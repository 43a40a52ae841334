package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.internal.dialect.Reply;
import io.rollcall.mock.internal.store.InstanceQueries;
import io.rollcall.mock.internal.store.Snapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds Eureka's full instance list and its delta list. The delta list contains the changes of the last three minutes.
 * On each request, this class finds new changes by comparing the store with its state at the previous request. If a
 * client misses a change, it detects a hash mismatch and fetches the full list.
 *
 * <p>Thread-safe: all state is guarded by this object's monitor. The serialized full list is cached until the next
 * change.
 */
final class Listing {
    private static final long RETENTION_NANOS = Duration.ofMinutes(3).toNanos();
    private static final int MAX_CHANGES = 10_000;

    private final InstanceQueries store;
    private final RegistryClock clock;
    private final Map<String, Snapshot> snapshots = new HashMap<>();
    /** The latest change to each instance, oldest first. */
    private final Map<String, Change> changes = new LinkedHashMap<>();
    /** The serialized full instance list in each format. Any change clears this cache. */
    private final Map<EurekaDocuments, Reply> fullListCache = new HashMap<>();

    private record Change(ListedInstance entry, long timeNanos) {}

    Listing(InstanceQueries store, RegistryClock clock) {
        this.store = store;
        this.clock = clock;
    }

    /** Returns the full list of applications. */
    synchronized Reply fullList(EurekaDocuments documents) {
        refresh();
        return fullListCache.computeIfAbsent(
                documents,
                format -> format.applications("1", hash(snapshots.values()), applications(snapshots.values()))
                        .withSerializedBody());
    }

    /** Returns the changes of the last three minutes. */
    synchronized Reply deltaList(EurekaDocuments documents) {
        refresh();
        Map<String, List<ListedInstance>> applications = new TreeMap<>();
        changes.values().forEach(change -> add(applications, change.entry));
        return documents.applications("1", hash(snapshots.values()), applications);
    }

    /** Groups instances by Eureka application name, which is the service name in upper case. */
    static Map<String, List<ListedInstance>> applications(Iterable<Snapshot> services) {
        Map<String, List<ListedInstance>> applications = new TreeMap<>();
        services.forEach(service ->
                service.instances().forEach(instance -> add(applications, ListedInstance.ofAdded(instance))));
        return applications;
    }

    private static void add(Map<String, List<ListedInstance>> applications, ListedInstance entry) {
        String name = entry.instance().serviceName().toUpperCase(Locale.ROOT);
        applications.computeIfAbsent(name, application -> new ArrayList<>()).add(entry);
    }

    /** Computes Eureka's hash code, which counts the instances per status, as in {@code DOWN_1_UP_3_}. */
    static String hash(Iterable<Snapshot> services) {
        Map<String, Integer> counts = new TreeMap<>();
        services.forEach(service -> service.instances()
                .forEach(instance -> counts.merge(InstanceInfos.status(instance).name(), 1, Integer::sum)));
        StringBuilder hash = new StringBuilder();
        counts.forEach(
                (status, count) -> hash.append(status).append('_').append(count).append('_'));
        return hash.toString();
    }

    private void refresh() {
        Map<String, Long> revisions = new HashMap<>();
        for (RegisteredService service : store.services()) {
            revisions.put(service.name(), service.revision());
        }
        List<Snapshot> removedServices = snapshots.values().stream()
                .filter(service -> !revisions.containsKey(service.serviceName()))
                .toList();
        removedServices.forEach(service -> recordChanges(service, service.empty()));
        removedServices.forEach(service -> snapshots.remove(service.serviceName()));
        revisions.forEach((name, revision) -> {
            Snapshot previous = snapshots.get(name);
            if (previous == null || previous.revision() != revision) {
                Snapshot current = store.snapshot(name);
                recordChanges(previous == null ? current.empty() : previous, current);
                snapshots.put(name, current);
            }
        });
        evictOldChanges();
    }

    private void recordChanges(Snapshot previous, Snapshot current) {
        fullListCache.clear();
        Map<String, RegisteredInstance> unmatchedInstances = new HashMap<>();
        previous.instances().forEach(instance -> unmatchedInstances.put(instance.id(), instance));
        for (RegisteredInstance instance : current.instances()) {
            RegisteredInstance previousInstance = unmatchedInstances.remove(instance.id());
            if (!instance.equals(previousInstance)) {
                recordChange(new ListedInstance(
                        instance,
                        previousInstance == null ? ListedInstance.Action.ADDED : ListedInstance.Action.MODIFIED));
            }
        }
        unmatchedInstances
                .values()
                .forEach(instance -> recordChange(new ListedInstance(instance, ListedInstance.Action.DELETED)));
    }

    private void recordChange(ListedInstance entry) {
        RegisteredInstance instance = entry.instance();
        String key = instance.serviceName() + "/" + instance.id();
        changes.remove(key);
        changes.put(key, new Change(entry, clock.nanos()));
    }

    private void evictOldChanges() {
        long now = clock.nanos();
        changes.values().removeIf(change -> now - change.timeNanos > RETENTION_NANOS);
        Iterator<Change> iterator = changes.values().iterator();
        while (changes.size() > MAX_CHANGES) {
            iterator.next();
            iterator.remove();
        }
    }
}
