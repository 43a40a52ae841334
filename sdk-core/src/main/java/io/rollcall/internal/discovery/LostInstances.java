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
 * The instances of one service that a registry <em>lost</em> rather than removed. They are served for a bounded time,
 * because they are most likely alive and about to register again.
 *
 * <p>Instances that were UP and are missing from the next view are lost
 *
 * <ul>
 *   <li>if the view is of another incarnation: a registry that starts empty learns of its instances one by one;
 *   <li>if, within one incarnation, two or more of them are missing at once and none is left, unless the registry
 *       reports that they were removed. Instances usually end one by one and drain first; a whole fleet that is gone in
 *       one step was more likely dropped by the registry.
 * </ul>
 *
 * <p>Instances whose leases expire one by one are believed to have ended, as long as they are few. Once those that
 * expired within the bound are two or more, and more than those that are still up, the network between instances and
 * registry is the more likely cause: until that changes they are served as well, as Eureka's self-preservation and
 * Envoy's panic do.
 *
 * <p>After a view from disk only the first rule applies: much may have happened since it was written.
 *
 * <p>Every other removal takes effect at once: the last instance that deregisters, any that was draining or down
 * before, some of many. An instance is retained until it is listed again, or until the bound ends, whichever comes
 * first. The bound runs from the moment the instance was lost, whatever the registry reports later, but only in
 * {@linkplain ResponsiveTime time in which it responds}: a registry that is emptied and then becomes unreachable, or
 * that crashes after each start, removes no instance.
 *
 * <p>Some registries list such an instance on: as a suspect that is UP, if they preserve it themselves, or as one that
 * is DOWN, which counts as expired.
 *
 * <p>Only a call can tell whether an unconfirmed instance is dead: if it refuses the connection, a retained or suspect
 * instance is dropped until the registry hears from it.
 *
 * <p>Not threadsafe.
 */
final class LostInstances {
    private final long boundNanos;
    private final ResponsiveTime time;
    /** How many instances the registry listed as UP when an instance was last in doubt. */
    private long up;

    private final Map<String, Retained> retained = new LinkedHashMap<>();
    private final Map<String, Retained> expired = new LinkedHashMap<>();
    /**
     * The instances that left without a known reason: a registry may hide an instance before it reports that its lease
     * expired.
     */
    private final Map<String, Retained> unexplained = new LinkedHashMap<>();
    /** Whether the registry reports reasons at all. */
    private boolean reportsDepartures;
    /** The instances listed as UP. */
    private Map<String, ServiceInstance> suspects = Map.of();
    /** Suspects and instances kept here that refused a connection. */
    private final Map<String, ServiceInstance> refused = new HashMap<>();

    /** @param lostAt in responsive time */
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

    /** Replaces {@code before} by {@code after}, and decides which instances were lost in between. */
    void update(@Nullable ServiceView before, ServiceView after, long nowNanos) {
        boolean lost = before != null && (isNewIncarnation(before, after) || isFleetGoneAtOnce(before, after));
        update(before, after, lost, nowNanos);
    }

    /** The same where {@code before} was stored by an earlier run. */
    void updateFromDisk(@Nullable ServiceView before, ServiceView after, long nowNanos) {
        update(before, after, before != null && isNewIncarnation(before, after), nowNanos);
    }

    private void update(@Nullable ServiceView before, ServiceView after, boolean lost, long nowNanos) {
        reportsDepartures |= !after.departures().isEmpty();
        if (before == null || !isNobodyInDoubt(after) || !haveSameIds(before.instances(), after.instances())) {
            compare(before, after, lost, nowNanos);
        }
    }

    /** Nearly always true: then only an instance that left can be lost. */
    private boolean isNobodyInDoubt(ServiceView after) {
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
        refused.values().removeIf(instance -> !isInDoubt(instance));
    }

    /** Removes the instances from {@code some} whose reason is known now. */
    private void explain(Map<String, Retained> some, ServiceView after) {
        some.values().removeIf(left -> {
            Departure departure = after.departures().get(left.instance.id());
            if (departure == Departure.EXPIRED) {
                expired.put(left.instance.id(), left);
            }
            return departure != null;
        });
    }

    /** An instance whose bound has ended stays out, however long it is listed. */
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

    /** Whether so many leases expired that the network is the more likely cause. */
    private boolean isPreserving() {
        return expired.size() >= 2 && expired.size() > up;
    }

    /** Drops instances whose bound has ended. Returns whether there were any. */
    boolean expire(long nowNanos) {
        boolean preserved = isPreserving();
        Predicate<Retained> isOver = r -> time.at(nowNanos) - r.lostAt >= boundNanos;
        unexplained.values().removeIf(isOver);
        boolean any = retained.values().removeIf(isOver);
        return (expired.values().removeIf(isOver) && preserved) || any;
    }

    /** Returns whether {@link #expire} has anything to wait for. */
    boolean hasDeadlines() {
        return !retained.isEmpty() || !expired.isEmpty() || !unexplained.isEmpty();
    }

    /**
     * {@code instance} refused a connection: it is dropped if the registry has not heard from it. It still counts as an
     * expired lease, so that the other instances keep their protection.
     *
     * @return whether it was served until now
     */
    boolean refused(ServiceInstance instance) {
        String id = instance.id();
        boolean served = !refused.containsKey(id)
                && (isPreserving() || retained.containsKey(id) || suspects.containsKey(id))
                && isInDoubt(instance);
        if (served) {
            refused.put(instance.id(), instance);
        }
        return served;
    }

    private boolean isInDoubt(ServiceInstance instance) {
        String id = instance.id();
        Retained lost = retained.getOrDefault(id, expired.get(id));
        return isSame(suspects.get(id), instance) || isSame(lost == null ? null : lost.instance, instance);
    }

    /** Whether it is the same process at the same address. */
    private static boolean isSame(@Nullable ServiceInstance one, ServiceInstance other) {
        return one != null
                && one.generation() == other.generation()
                && one.authority().equals(other.authority());
    }

    List<ServiceInstance> retained() {
        Map<String, ServiceInstance> unheard = unheard();
        if (unheard.isEmpty()) { // nearly always, and asked for with each change
            return List.of();
        }
        return unheard.values().stream()
                .filter(instance -> !refused.containsKey(instance.id()))
                .toList();
    }

    /** The retained instances, including dropped ones. */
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

    /** The instances that callers see: those the registry lists, without dropped instances, and the retained ones. */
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

    /** The unconfirmed instances, which the registry has not heard from. */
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

    private static boolean isFleetGoneAtOnce(ServiceView before, ServiceView after) {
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

    /** Whether {@code instance}, which {@code after} does not list any more, was removed on purpose. */
    static boolean isRemoved(ServiceInstance instance, ServiceView after) {
        Departure reason = after.departures().get(instance.id());
        return reason == null ? instance.status() == InstanceStatus.DRAINING : reason != Departure.EXPIRED;
    }
}
