package io.rollcall.internal.discovery;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.UnconfirmedInstances;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the instances of one service that a registry <em>lost</em> rather than removed. Lost instances keep getting
 * calls for a limited time, because they are probably running and about to register again.
 *
 * <p>If an UP instance is missing from the registry's next instance list, the instance counts as lost in two cases:
 *
 * <ul>
 *   <li>The registry has lost its data and started a new incarnation. A registry that restarts empty learns about its
 *       instances one by one.
 *   <li>All instances disappear together, including at least two UP instances that the registry does not report as
 *       removed. A registry failure is the likely cause, because a real shutdown usually drains instances one by one.
 * </ul>
 *
 * <p>If the previous instance list came from a snapshot file, only a new incarnation marks instances as lost. The file
 * may be old, so its instances may really have stopped.
 *
 * <p>When a few leases expire, the instances are assumed to have stopped. If expired leases outnumber the UP instances,
 * a network failure is more likely. Rollcall then retains the expired instances too, as in Eureka's self-preservation
 * mode and Envoy's panic mode. This rule needs at least two leases that expired within the retention period.
 *
 * <p>All other removals take effect immediately. Examples are the deregistration of the last instance, and the removal
 * of an instance that was DRAINING or DOWN.
 *
 * <p>An instance is retained until the registry lists it again or the retention period ends. The retention period
 * starts when the instance is lost, and advances only {@linkplain ResponsiveTime while the registry responds}. If a
 * registry restarts empty and then fails again, the lost instances therefore stay in use.
 *
 * <p>Some registries keep listing an instance whose lease is overdue. Such an instance is called a <em>suspect</em>. If
 * a suspect is listed as UP, the registry is deliberately keeping it in use. If a suspect is listed as DOWN, its lease
 * counts as expired.
 *
 * <p>Only a call can show whether an unconfirmed instance is dead. If a retained or suspect instance refuses a
 * connection, it is dropped until the registry confirms it again.
 *
 * <p>This class is not thread-safe.
 */
final class LostInstances {
    private final long boundNanos;
    private final ResponsiveTime time;
    /** The number of UP instances at the last full comparison of two instance lists. */
    private long up;

    private final Map<String, Retained> retained = new LinkedHashMap<>();
    private final Map<String, Retained> expired = new LinkedHashMap<>();
    /**
     * The instances that disappeared for an unknown reason. A registry may hide an instance before it reports the
     * expired lease.
     */
    private final Map<String, Retained> unexplained = new LinkedHashMap<>();
    /** Whether the registry has ever reported why an instance was removed. */
    private boolean reportsDepartures;
    /** The instances that the registry lists as UP although their leases are overdue. */
    private Map<String, ServiceInstance> suspects = Map.of();
    /** The suspect or retained instances that refused a connection. */
    private final Map<String, ServiceInstance> refused = new HashMap<>();

    /** A retained instance and the time when it was lost, measured by {@link ResponsiveTime}. */
    private record Retained(ServiceInstance instance, long lostAt) {}

    LostInstances(DiscoveryConfig config) {
        this.boundNanos = config.protection().toNanos();
        this.time = new ResponsiveTime(config.confirmationWindow());
    }

    void responded(long nowNanos) {
        time.responded(nowNanos);
    }

    void failed() {
        time.failed();
    }

    /** Compares two consecutive views, and records which instances were lost between them. */
    void update(@Nullable ServiceView before, ServiceView after, long nowNanos) {
        boolean lost = before != null && (isNewIncarnation(before, after) || isFleetGoneTogether(before, after));
        update(before, after, lost, nowNanos);
    }

    /** Compares a view from disk with the first view from the registry, and records which instances were lost. */
    void updateFromDisk(@Nullable ServiceView before, ServiceView after, long nowNanos) {
        update(before, after, before != null && isNewIncarnation(before, after), nowNanos);
    }

    private void update(@Nullable ServiceView before, ServiceView after, boolean lost, long nowNanos) {
        reportsDepartures |= !after.departures().isEmpty();
        if (before == null || !areAllConfirmed(after) || !haveSameIds(before.instances(), after.instances())) {
            compare(before, after, lost, nowNanos);
        }
    }

    /**
     * Returns whether all instances are confirmed. In this common case, an update needs a full comparison only if the
     * instance ids have changed.
     */
    private boolean areAllConfirmed(ServiceView after) {
        return after.suspects().isEmpty()
                && suspects.isEmpty()
                && retained.isEmpty()
                && expired.isEmpty()
                && unexplained.isEmpty()
                && refused.isEmpty();
    }

    private static boolean haveSameIds(List<ServiceInstance> before, List<ServiceInstance> after) {
        boolean same = before.size() == after.size();
        for (int i = 0; same && i < after.size(); i++) {
            ServiceInstance now = after.get(i);
            same = before.get(i) == now || before.get(i).id().equals(now.id());
        }
        return same;
    }

    private void compare(@Nullable ServiceView before, ServiceView after, boolean lost, long nowNanos) {
        up = up(after).count();
        Map<String, ServiceInstance> expiredThere = suspects(after, InstanceStatus.DOWN);
        Set<String> ids = new HashSet<>();
        for (ServiceInstance instance : after.instances()) {
            if (!expiredThere.containsKey(instance.id())) {
                ids.add(instance.id());
            }
        }
        if (before != null && boundNanos > 0) {
            up(before)
                    .filter(i -> !ids.contains(i.id()) && !expiredThere.containsKey(i.id()))
                    .forEach(i -> left(i, lost, nowNanos));
        }
        Predicate<Retained> isBack = r -> ids.contains(r.instance.id());
        retained.values().removeIf(isBack);
        explain(unexplained, after);
        explain(retained, after);
        addExpired(expiredThere, before, nowNanos);
        expired.values().removeIf(isBack);
        suspects = suspects(after, InstanceStatus.UP);
        refused.values().removeIf(instance -> !isUnconfirmed(instance));
    }

    /** Removes from {@code some} the instances whose removal reason is now known. */
    private void explain(Map<String, Retained> some, ServiceView after) {
        some.values().removeIf(left -> {
            Departure departure = after.departures().get(left.instance.id());
            if (departure == Departure.EXPIRED) {
                expired.put(left.instance.id(), left);
            }
            return departure != null;
        });
    }

    /**
     * Records the instances that the registry lists as expired. An instance is not retained again after its retention
     * period has ended.
     */
    private void addExpired(Map<String, ServiceInstance> there, @Nullable ServiceView before, long nowNanos) {
        if (there.isEmpty() || boundNanos <= 0) {
            return;
        }
        Set<String> known = before == null
                ? Set.of()
                : suspects(before, InstanceStatus.DOWN).keySet();
        there.forEach((id, instance) -> {
            Retained kept = expired.get(id);
            if (kept != null || !known.contains(id)) {
                ServiceInstance asBefore =
                        instance.toBuilder().status(InstanceStatus.UP).build();
                expired.put(id, new Retained(asBefore, kept == null ? time.at(nowNanos) : kept.lostAt));
            }
        });
    }

    private void left(ServiceInstance instance, boolean lost, long nowNanos) {
        if (lost || reportsDepartures) {
            (lost ? retained : unexplained).put(instance.id(), new Retained(instance, time.at(nowNanos)));
        }
    }

    /** Returns whether so many leases have expired that a network failure is the likely cause. */
    private boolean isPreserving() {
        return expired.size() >= 2 && expired.size() > up;
    }

    /** Drops the instances whose retention period has ended. Returns whether a dropped instance was still in use. */
    boolean expire(long nowNanos) {
        boolean preserved = isPreserving();
        Predicate<Retained> isOver = r -> time.at(nowNanos) - r.lostAt >= boundNanos;
        unexplained.values().removeIf(isOver);
        boolean any = retained.values().removeIf(isOver);
        return (expired.values().removeIf(isOver) && preserved) || any;
    }

    /** Returns whether any instance is waiting for its retention period to end. */
    boolean hasDeadlines() {
        return !retained.isEmpty() || !expired.isEmpty() || !unexplained.isEmpty();
    }

    /**
     * Drops {@code instance} after it refused a connection, if the instance is unconfirmed. A dropped instance still
     * counts toward the number of expired leases, so that dropping it does not end the retention of other instances.
     *
     * @return whether the instance was in use until now
     */
    boolean refused(ServiceInstance instance) {
        String id = instance.id();
        boolean served = !refused.containsKey(id)
                && (isPreserving() || retained.containsKey(id) || suspects.containsKey(id))
                && isUnconfirmed(instance);
        if (served) {
            refused.put(instance.id(), instance);
        }
        return served;
    }

    private boolean isUnconfirmed(ServiceInstance instance) {
        String id = instance.id();
        Retained lost = retained.getOrDefault(id, expired.get(id));
        return isSame(suspects.get(id), instance) || isSame(lost == null ? null : lost.instance, instance);
    }

    /** Returns whether both instances have the same generation and address. */
    private static boolean isSame(@Nullable ServiceInstance one, ServiceInstance other) {
        return one != null
                && one.generation() == other.generation()
                && one.authority().equals(other.authority());
    }

    List<ServiceInstance> retained() {
        Map<String, ServiceInstance> unheard = unheard();
        if (unheard.isEmpty()) { // This fast path is taken for almost every update.
            return List.of();
        }
        return unheard.values().stream()
                .filter(instance -> !refused.containsKey(instance.id()))
                .toList();
    }

    /** Returns the retained instances by id, including instances that were dropped. */
    private Map<String, ServiceInstance> unheard() {
        if (retained.isEmpty() && expired.isEmpty()) {
            return Map.of();
        }
        Map<String, ServiceInstance> all = new LinkedHashMap<>();
        retained.forEach((id, lost) -> all.put(id, lost.instance));
        if (isPreserving()) {
            expired.forEach((id, lost) -> all.put(id, lost.instance));
        }
        return all;
    }

    /** Returns the listed and retained instances, except for instances that were dropped. */
    List<ServiceInstance> served(ServiceView view) {
        List<ServiceInstance> kept = retained();
        if (kept.isEmpty() && refused.isEmpty()) {
            return view.instances();
        }
        Map<String, ServiceInstance> all = new LinkedHashMap<>();
        view.instances().forEach(instance -> all.put(instance.id(), instance));
        refused.keySet().stream().filter(suspects::containsKey).forEach(all::remove);
        kept.forEach(instance -> all.put(instance.id(), instance));
        return List.copyOf(all.values());
    }

    /** Returns the ids of the retained, suspect and dropped instances. */
    UnconfirmedInstances unconfirmed() {
        Set<String> unheard = unheard().keySet();
        if (unheard.isEmpty() && suspects.isEmpty()) {
            return UnconfirmedInstances.NONE;
        }
        return new UnconfirmedInstances(
                without(refused.keySet(), unheard),
                without(refused.keySet(), suspects.keySet()),
                refused.keySet().stream()
                        .filter(id -> unheard.contains(id) || suspects.containsKey(id))
                        .collect(Collectors.toSet()));
    }

    private static Set<String> without(Set<String> some, Set<String> all) {
        return all.stream().filter(id -> !some.contains(id)).collect(Collectors.toSet());
    }

    private static boolean isNewIncarnation(ServiceView before, ServiceView after) {
        return !Objects.equals(before.incarnation(), after.incarnation());
    }

    private static boolean isFleetGoneTogether(ServiceView before, ServiceView after) {
        return after.instances().isEmpty()
                && up(before).filter(i -> !isRemoved(i, after)).count() >= 2;
    }

    private static Stream<ServiceInstance> up(ServiceView view) {
        return view.instances().stream().filter(i -> i.status() == InstanceStatus.UP);
    }

    private static Map<String, ServiceInstance> suspects(ServiceView view, InstanceStatus status) {
        if (view.suspects().isEmpty()) {
            return Map.of();
        }
        return view.instances().stream()
                .filter(i -> i.status() == status && view.suspects().contains(i.id()))
                .collect(Collectors.toMap(ServiceInstance::id, i -> i, (one, other) -> other, LinkedHashMap::new));
    }

    /** Returns whether {@code instance}, which is missing from {@code after}, was removed on purpose. */
    static boolean isRemoved(ServiceInstance instance, ServiceView after) {
        Departure reason = after.departures().get(instance.id());
        return reason == null ? instance.status() == InstanceStatus.DRAINING : reason != Departure.EXPIRED;
    }
}
