package io.rollcall.mock.internal.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Logs which instances of one service changed in each revision. The logs of all services share one memory limit, so old
 * entries are dropped. If a subscriber needs a change that has been dropped, the subscriber receives a full snapshot
 * instead.
 *
 * <p><b>Concurrency.</b> Callers hold the service entry's lock, but {@link #clear} is called without that lock. This
 * object's monitor therefore also guards the log. No other lock is acquired while the monitor is held.
 */
final class RecentChanges {
    /** The maximum number of logged changes per service. */
    static final int MAX_PER_SERVICE = 512;

    /** The estimated memory of one logged change, in bytes. */
    private static final int BYTES_PER_CHANGE = 250;
    /** The maximum number of logged changes across all services. The logs use at most 5% of the heap. */
    static final long MAX_TOTAL = Math.min(200_000, Runtime.getRuntime().maxMemory() / 20 / BYTES_PER_CHANGE);

    private final AtomicInteger totalCount;
    private final Deque<Change> changes = new ArrayDeque<>(0);
    /** The IDs of the instances that changed since the last published revision. */
    private final Set<String> unpublishedIds = new HashSet<>(0);
    /** The log contains every change after this revision. */
    private long baseRevision;

    private record Change(long revision, String id) {}

    /** @param totalCount the shared counter of logged changes across all services */
    RecentChanges(AtomicInteger totalCount, long revision) {
        this.totalCount = totalCount;
        this.baseRevision = revision;
    }

    void add(String id) {
        unpublishedIds.add(id);
    }

    synchronized void publish(long revision) {
        unpublishedIds.forEach(id -> changes.addLast(new Change(revision, id)));
        totalCount.addAndGet(unpublishedIds.size());
        unpublishedIds.clear();
        while (changes.size() > MAX_PER_SERVICE || totalCount.get() > MAX_TOTAL && !changes.isEmpty()) {
            evictOldest();
        }
    }

    private void evictOldest() {
        baseRevision = changes.removeFirst().revision;
        totalCount.decrementAndGet();
    }

    /** Clears the log when the service is evicted. */
    synchronized void clear() {
        while (!changes.isEmpty()) {
            evictOldest();
        }
    }

    /** Returns the sorted IDs of the instances that changed after a revision, or null if the revision is too old. */
    @Nullable
    synchronized Set<String> changedIdsSince(long revision) {
        if (revision < baseRevision) {
            return null;
        }
        Set<String> ids = new TreeSet<>();
        changes.descendingIterator().forEachRemaining(change -> {
            if (change.revision > revision) {
                ids.add(change.id);
            }
        });
        return ids;
    }
}
