package io.rollcall.internal.discovery;

import io.rollcall.internal.discovery.DuplicateEntries.Entry;
import io.rollcall.model.InstanceStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the entry that represents one address with several entries.
 *
 * <p>The newest entry normally decides, because the older entries may be left over from a crashed process. An entry
 * that drains or leaves also takes out the entries that are not newer. But to a caller, an older replica behind the
 * same router looks exactly like such a leftover. So if this rule takes the address out although an entry is UP and not
 * overdue, there are three cases:
 *
 * <ol>
 *   <li>One process is registered twice. The address is out.
 *   <li>The address is <em>shared</em>: two processes have been listed together for longer than a leftover lasts. The
 *       address stays in use, and remains shared until only one entry is left.
 *   <li>Otherwise the address is a last resort.
 * </ol>
 *
 * <p>Not threadsafe.
 */
final class AddressEntries {
    /** Bounds the work per address, because a registry's list is not bounded. */
    static final int MAX_REMEMBERED = 32;

    /** Some registries keep listing a process that has left, and another process may get the address. */
    private static final long ENDED_NANOS = Duration.ofMinutes(2).toNanos();

    /** With its defaults, Eureka lists a crashed process for up to four minutes. */
    private static final long SHARED_AFTER_NANOS = Duration.ofMinutes(5).toNanos();

    /** Foreign entries have generation 0. The clocks of different registries are not compared. */
    private static final Comparator<Entry> PRECEDENCE = Comparator.comparing((Entry entry) -> !entry.isOverdue())
            .thenComparing(entry -> entry.instance().generation())
            .thenComparing(entry -> -entry.registry())
            .thenComparing(entry -> entry.instance().registeredAt())
            .thenComparing(entry -> entry.instance().status() != InstanceStatus.DOWN);

    /** The entries that another entry took out when it left. They stay out until they change. */
    private final Map<Entry, Ended> ended = new HashMap<>();

    private List<Entry> previous = List.of();
    private Map<Registrant, Long> listedSince = Map.of();
    private boolean isShared;

    /** The entry that represents an address. If it is a last resort, it is UP. */
    record Choice(Entry entry, boolean isLastResort) {}

    /** @param isSameProcess whether the entry certainly belongs to the process that left */
    private record Ended(long nanos, boolean isSameProcess) {}

    /** A process: Rollcall's processes are identified by their generation, and foreign processes by their id. */
    private record Registrant(long generation, String foreignId) {
        static Registrant of(Entry entry) {
            return new Registrant(
                    entry.instance().generation(),
                    entry.isForeign() ? entry.instance().id() : "");
        }
    }

    /**
     * Takes the current entries of the address. Returns empty if all of them belong to a process that has left.
     *
     * @param hasLeft tests whether an entry that is no longer listed was removed on purpose
     */
    Optional<Choice> update(List<Entry> entries, Predicate<Entry> hasLeft, long nowNanos) {
        isShared |= haveOutlivedLeftovers(nowNanos, entries);
        Set<Entry> listed = new HashSet<>(entries);
        ended.keySet().retainAll(listed);
        ended.values().removeIf(end -> nowNanos - end.nanos >= ENDED_NANOS);
        if (!isShared) {
            endWithDeparted(listed, hasLeft, nowNanos);
        }
        Optional<Choice> choice = choose(entries);
        previous = entries.stream().limit(MAX_REMEMBERED).toList();
        isShared &= entries.size() > 1;
        return choice;
    }

    /** Returns whether the address has one entry, which is not affected by earlier entries. */
    boolean isSettled() {
        return previous.size() < 2 && ended.isEmpty();
    }

    /** An own entry and a foreign entry do not make an address shared, because they are usually one process. */
    private boolean haveOutlivedLeftovers(long nowNanos, List<Entry> entries) {
        Map<Registrant, Long> before = listedSince;
        listedSince = entries.stream()
                .filter(entry -> !entry.isOverdue())
                .map(Registrant::of)
                .distinct()
                .collect(Collectors.toMap(one -> one, one -> before.getOrDefault(one, nowNanos)));
        Map<Boolean, Long> lasting = listedSince.entrySet().stream()
                .filter(since -> nowNanos - since.getValue() >= SHARED_AFTER_NANOS)
                .collect(Collectors.partitioningBy(since -> since.getKey().generation == 0, Collectors.counting()));
        return lasting.values().stream().anyMatch(processes -> processes > 1);
    }

    private void endWithDeparted(Set<Entry> listed, Predicate<Entry> hasLeft, long nowNanos) {
        Ended end = new Ended(nowNanos, isOneProcess(previous));
        for (Entry left : previous) {
            // Without a generation or a time, the entry may be older than all others.
            boolean hasAge = !left.isForeign() || left.instance().registeredAt() > 0;
            if (hasAge && !listed.contains(left) && hasLeft.test(left)) {
                previous.stream()
                        .filter(other -> listed.contains(other) && isNotOlder(left, other))
                        .forEach(other -> ended.put(other, end));
            }
        }
    }

    private Optional<Choice> choose(List<Entry> entries) {
        List<Entry> current =
                entries.stream().filter(entry -> !ended.containsKey(entry)).toList();
        Optional<Entry> newest = current.stream()
                .max(PRECEDENCE)
                .map(first -> current.stream().anyMatch(entry -> drains(entry, first)) ? first.draining() : first);
        Optional<Choice> byNewest = newest.map(entry -> new Choice(entry, false));
        if (newest.filter(Entry::takesTraffic).isPresent() || isOneProcess(entries)) {
            return byNewest;
        }
        return entries.stream()
                .filter(entry -> entry.takesTraffic() && !entry.isOverdue() && !isGone(entry))
                .max(PRECEDENCE)
                .map(up -> new Choice(up, !isShared))
                .or(() -> byNewest);
    }

    private boolean isGone(Entry entry) {
        Ended end = ended.get(entry);
        return end != null && end.isSameProcess;
    }

    /**
     * Returns whether one process is registered more than once. Either all entries have the same registrant, or there
     * is one generation of Rollcall's and one foreign entry without a registration time, such as Nomad's in Consul.
     */
    private static boolean isOneProcess(List<Entry> entries) {
        List<Entry> heard = entries.stream().filter(entry -> !entry.isOverdue()).toList();
        List<Entry> foreign = heard.stream().filter(Entry::isForeign).toList();
        long registrants = heard.stream().map(Registrant::of).distinct().count();
        boolean hasCompanion = foreign.size() == 1 && foreign.get(0).instance().registeredAt() == 0;
        return heard.size() > 1 && (registrants == 1 || (registrants == 2 && hasCompanion));
    }

    private static boolean isNotOlder(Entry entry, Entry other) {
        int newer = Long.compare(entry.instance().generation(), other.instance().generation());
        boolean isLatest = entry.registry() != other.registry()
                || entry.instance().registeredAt() >= other.instance().registeredAt();
        return newer > 0 || (newer == 0 && isLatest);
    }

    /** A foreign entry also drains Rollcall's entries, because an operator has taken the address out. */
    private static boolean drains(Entry entry, Entry other) {
        return entry.instance().status() == InstanceStatus.DRAINING
                && !entry.isOverdue()
                && ((entry.isForeign() && !other.isForeign()) || isNotOlder(entry, other));
    }
}
