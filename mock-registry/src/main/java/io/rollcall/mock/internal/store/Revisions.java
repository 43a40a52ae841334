package io.rollcall.mock.internal.store;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.StampedLock;

/**
 * Assigns revision numbers from one counter that all services share, and evicts services that have no instances.
 *
 * <p>A service without instances stays in memory, so that its revision number is preserved. If there are more than
 * {@value #MAX_EMPTY} empty services, the service that has been empty longest is evicted. When a client asks for an
 * unknown service, the registry reports the highest revision that any evicted service had. The revision of a service
 * therefore never decreases, even after an eviction.
 *
 * <p><b>Concurrency.</b> A writer holds the read lock of {@code publishing} while it assigns and publishes a revision.
 * {@link #latestPublished()} briefly takes the write lock, and so waits until those writers have finished. Every
 * revision up to the returned number is therefore visible. This object's monitor guards the list of empty entries.
 * Always acquire an entry's lock before {@code publishing} or this object's monitor.
 */
final class Revisions {
    static final int MAX_EMPTY = 10_000;

    private final Map<String, ServiceEntry> entries;
    /** The empty services, starting with the service that has been empty longest. */
    private final Map<String, ServiceEntry> empty = new LinkedHashMap<>();

    private final AtomicLong last = new AtomicLong();
    private final StampedLock publishing = new StampedLock();
    private volatile long forgotten;

    /** @param entries all service entries, from which this class removes evicted services */
    Revisions(Map<String, ServiceEntry> entries) {
        this.entries = entries;
    }

    /** Returns the latest revision. Every change up to that revision is visible. */
    long latestPublished() {
        long stamp = publishing.writeLock();
        try {
            return last.get();
        } finally {
            publishing.unlockWrite(stamp);
        }
    }

    /** Returns the revision to report for an unknown service. */
    long ofUnknown() {
        return forgotten;
    }

    /** Assigns a revision to the entry's pending changes and publishes them. The caller must hold the entry's lock. */
    void publish(ServiceEntry entry) {
        number(entry);
        if (entry.isEmpty()) {
            listAsEmpty(entry);
        }
    }

    private void number(ServiceEntry entry) {
        long stamp = publishing.readLock();
        try {
            entry.publishedAs(last.incrementAndGet());
        } finally {
            publishing.unlockRead(stamp);
        }
    }

    private synchronized void listAsEmpty(ServiceEntry entry) {
        empty.put(entry.name(), entry);
        if (empty.size() > MAX_EMPTY) {
            forgetLongestEmpty();
        }
    }

    /**
     * Protects an empty entry from eviction while it is modified. The caller must hold the entry's lock.
     *
     * @return false if the entry has already been evicted
     */
    synchronized boolean revive(ServiceEntry entry) {
        empty.remove(entry.name(), entry);
        return entries.get(entry.name()) == entry;
    }

    /** Undoes {@link #revive} for an entry that is still empty. The caller must hold the entry's lock. */
    synchronized void abandon(ServiceEntry entry) {
        if (entry.isPublished()) {
            listAsEmpty(entry);
        } else {
            entries.remove(entry.name(), entry);
        }
    }

    private void forgetLongestEmpty() {
        Iterator<ServiceEntry> longest = empty.values().iterator();
        ServiceEntry entry = longest.next();
        longest.remove();
        entry.forget();
        forgotten = Math.max(forgotten, entry.revision());
        entries.remove(entry.name(), entry);
    }
}
