package io.rollcall.internal.discovery;

import io.rollcall.internal.discovery.DuplicateEntries.Entry;
import io.rollcall.model.RefusedEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.model.UnconfirmedInstances;
import io.rollcall.registry.internal.view.ForeignInstance;
import io.rollcall.registry.internal.view.RecentlyUsed;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The views that all registries have of one service, nearly always of one. The view of a fallback only counts while
 * another registry is out of reach. It is up to date by then, since the fallback is followed all the time.
 *
 * <p>Not threadsafe: guarded by the lock of its {@link CachedService}.
 */
final class RegistryViews {
    private final List<RegistryView> all;
    private final List<RegistryView> withoutFallback;
    private final TimeSource time;
    private final DuplicateEntries duplicates = new DuplicateEntries();
    /** Ids that two processes have. */
    private final Map<String, Boolean> shared = new RecentlyUsed<>();

    private boolean impatient;
    private boolean fallsBack;

    /** @param all the preferred registry first, the fallback last */
    RegistryViews(List<RegistryView> all, TimeSource time) {
        this.all = List.copyOf(all);
        this.withoutFallback =
                all.stream().filter(view -> !view.source.isFallback()).toList();
        this.time = time;
    }

    /** The snapshot that follows {@code before}. */
    ServiceSnapshot snapshot(ServiceSnapshot before, Source source, Duration age) {
        fallsBack = isFallbackNeeded();
        CurrentView only = all.get(0).current;
        if (all.size() == 1 && duplicates.areNone(only.served(), before.instances())) {
            return ServiceSnapshot.of(before.service(), only.revision(), only.served(), source, age, time)
                    .with(only.lost.unconfirmed())
                    .withRefused(only.refused());
        }
        List<UnconfirmedInstances> unconfirmed = new ArrayList<>();
        Set<String> dropped = new HashSet<>();
        List<RefusedEntry> refused = new ArrayList<>();
        List<Entry> entries = new ArrayList<>();
        for (RegistryView view : fallsBack ? all : withoutFallback) {
            int registry = unconfirmed.size();
            UnconfirmedInstances there = view.current.lost.unconfirmed();
            unconfirmed.add(there);
            dropped.addAll(there.dropped());
            refused.addAll(view.current.refused());
            for (ServiceInstance one : view.current.served()) {
                entries.add(new Entry(one, registry, there.isOnTrust(one.id()) || view.current.isSuspect(one)));
            }
        }
        Map<String, Entry> merged = new LinkedHashMap<>();
        duplicates.onePerAddress(entries, this::hasLeft, time.nanoTime()).forEach(entry -> add(entry, merged));
        entries.stream()
                .map(entry -> entry.instance().id())
                .filter(id -> !merged.containsKey(id) && !shared.containsKey(id))
                .limit(AddressEntries.MAX_REMEMBERED)
                .forEach(id -> refused.add(new RefusedEntry(id, "address: another entry counts, or its process left")));
        dropped.removeAll(merged.keySet());
        List<ServiceInstance> now = new ArrayList<>();
        Set<String> retained = new HashSet<>();
        Set<String> suspects = new HashSet<>();
        merged.forEach((id, entry) -> {
            ServiceInstance one = entry.instance();
            now.add(id.equals(one.id()) ? one : one.toBuilder().id(id).build());
            UnconfirmedInstances there = unconfirmed.get(entry.registry());
            if (there.isOnTrust(one.id())) {
                (there.retained().contains(one.id()) ? retained : suspects).add(id);
            }
        });
        long revision = before.revision() + (now.equals(before.instances()) ? 0 : 1);
        return ServiceSnapshot.of(before.service(), revision, now, source, age, time)
                .with(new UnconfirmedInstances(retained, suspects, dropped))
                .withRefused(refused);
    }

    private boolean hasLeft(Entry entry) {
        return all.get(entry.registry()).current.hasLeft(entry.instance());
    }

    /**
     * Two registries may list one id at different addresses. These are two processes, as in regions that run the same
     * StatefulSet, and the second one has its address in its id from then on.
     */
    private void add(Entry entry, Map<String, Entry> merged) {
        String id = entry.instance().id();
        Entry other = merged.get(id);
        if (other != null && !isReplaced(other, entry) && !isReplaced(entry, other)) {
            shared.put(id, true);
        }
        if (entry.registry() > 0 && shared.containsKey(id)) {
            String address = entry.instance().authority().replaceAll("[^A-Za-z0-9.]", "-");
            merged.put(ForeignInstance.id(id + "." + address), entry);
        } else if (other == null || !isReplaced(entry, other)) {
            merged.put(id, entry);
        }
    }

    /** Whether both are one process, registered at one moment, or the older one may have ended unnoticed. */
    private boolean isReplaced(Entry older, Entry newer) {
        ServiceInstance one = older.instance();
        RegistryView view = all.get(older.registry());
        long age = newer.instance().generation() - one.generation();
        return age == 0
                ? one.generation() > 0 && one.registeredAt() == newer.instance().registeredAt()
                : age > 0 && (older.isOverdue() || (view.pushes && !view.schedule.watched));
    }

    /** Whether {@link #snapshot} would count other views than the last time. */
    boolean isOutdated() {
        return fallsBack != isFallbackNeeded();
    }

    private boolean isFallbackNeeded() {
        if (withoutFallback.size() == all.size()) {
            return false;
        }
        long now = time.nanoTime();
        return withoutFallback.stream().anyMatch(view -> view.isOutOfReach(now) || (impatient && !view.hasResponded()));
    }

    /**
     * {@code changed} has a new view. If the fallback knows an instance before the registry does, that may be out of
     * reach without a sign: it is asked soon, unless it pushes the same before.
     */
    void changed(RegistryView changed, ServiceSnapshot snapshot) {
        if (changed.source.isFallback() && !fallsBack) {
            Set<String> known =
                    snapshot.instances().stream().map(ServiceInstance::id).collect(Collectors.toSet());
            if (changed.current.served().stream().anyMatch(instance -> !known.contains(instance.id()))) {
                withoutFallback.forEach(view -> view.schedule.refreshSoon());
            }
        }
    }

    /** Registries that have not responded yet are no longer waited for. */
    void giveUpWaiting() {
        impatient = true;
    }

    /** Whether there is no first response to wait for. */
    boolean isSettled() {
        return all.stream().allMatch(RegistryView::isSettled);
    }

    /**
     * Whether callers may have {@code snapshot} as their first: the first registry to respond may be one that has never
     * heard of the service.
     */
    boolean isAnswer(ServiceSnapshot snapshot) {
        return impatient || !snapshot.instances().isEmpty() || isSettled();
    }
}
