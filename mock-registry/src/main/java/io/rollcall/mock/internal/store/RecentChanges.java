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
 * <p><b>Concurrency.</b> Callers hold the service entry's lock, but {@link #forget} is called without that lock. This
 * object's monitor therefore also guards the log. No other lock is acquired while the monitor is held.
 */
final class RecentChanges {
    /** The maximum number of logged changes per service. */
    static final int MAX_PER_SERVICE = 512;

    /** The estimated memory of one logged change, in bytes. */
    private static final int BYTES = 250;
    /** The maximum number of logged changes across all services. The logs use at most 5% of the heap. */
    static final long MAX_TOTAL = Math.min(200_000, Runtime.getRuntime().maxMemory() / 20 / BYTES);

    private final AtomicInteger all;
    private final Deque<Change> changes = new ArrayDeque<>(0);
    /** The IDs of the instances that changed since the last published revision. */
    private final Set<String> unpublished = new HashSet<>(0);
    /** The log contains every change after this revision. */
    private long complete;

    private record Change(long revision, String id) {}

    /** @param all the shared counter of logged changes across all services */
    RecentChanges(AtomicInteger all, long revision) {
        this.all = all;
        this.complete = revision;
    }

    void add(String id) {
        unpublished.add(id);
    }

    synchronized void publish(long revision) {
        unpublished.forEach(id -> changes.addLast(new Change(revision, id)));
        all.addAndGet(unpublished.size());
        unpublished.clear();
        while (changes.size() > MAX_PER_SERVICE || all.get() > MAX_TOTAL && !changes.isEmpty()) {
            forgetOldest();
        }
    }

    private void forgetOldest() {
        complete = changes.removeFirst().revision;
        all.decrementAndGet();
    }

    /** Clears the log when the service is evicted. */
    synchronized void forget() {
        while (!changes.isEmpty()) {
            forgetOldest();
        }
    }

    /** Returns the sorted IDs of the instances that changed after a revision, or null if the revision is too old. */
    @Nullable
    synchronized Set<String> since(long revision) {
        if (revision < complete) {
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
