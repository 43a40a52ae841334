package io.rollcall.mock.internal.http;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches the members of each heartbeat group. A heartbeat group is a set of instances whose leases a client renews with
 * one request. The client lists the members in its first request, and sends only the group's ID in later requests. When
 * the cache is full, the least recently used groups are evicted.
 *
 * <p><b>Concurrency.</b> All state is guarded by this object's monitor.
 */
public final class HeartbeatGroups {
    /** The estimated memory of one group or member, in bytes. */
    private static final int BYTES_PER_ENTRY = 400;
    /** The maximum number of cache entries, counting both groups and members. The cache uses at most 5% of the heap. */
    private static final long MAX_ENTRIES =
            Math.min(100_000, Runtime.getRuntime().maxMemory() / 20 / BYTES_PER_ENTRY);

    private final Map<String, List<Member>> groups = new LinkedHashMap<>(16, 0.75f, true);
    private int size;

    /** An instance whose lease the group renews. */
    public record Member(String serviceName, String id, long generation) {}

    public synchronized @Nullable List<Member> get(String group) {
        return groups.get(group);
    }

    public synchronized void put(String group, List<Member> members) {
        List<Member> previousMembers = groups.put(group, members);
        size += previousMembers == null ? 1 + members.size() : members.size() - previousMembers.size();
        Iterator<List<Member>> lruIterator = groups.values().iterator();
        while (size > MAX_ENTRIES) {
            size -= 1 + lruIterator.next().size();
            lruIterator.remove();
        }
    }
}
