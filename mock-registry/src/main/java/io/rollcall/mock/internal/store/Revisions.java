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
 * {@value #MAX_EMPTY_SERVICES} empty services, the service that has been empty longest is evicted. When a client asks
 * for an unknown service, the registry reports the highest revision that any evicted service had. The revision of a
 * service therefore never decreases, even after an eviction.
 *
 * <p><b>Concurrency.</b> A writer holds the read lock of {@code publishLock} while it assigns and publishes a revision.
 * {@link #latestPublished()} briefly takes the write lock, and so waits until those writers have finished. Every
 * revision up to the returned number is therefore visible. This object's monitor guards the list of empty entries.
 * Always acquire an entry's lock before {@code publishLock} or this object's monitor.
 */
final class Revisions {
    static final int MAX_EMPTY_SERVICES = 10_000;

    private final Map<String, ServiceEntry> entries;
    /** The empty services, starting with the service that has been empty longest. */
    private final Map<String, ServiceEntry> emptyEntries = new LinkedHashMap<>();

    private final AtomicLong lastRevision = new AtomicLong();
    private final StampedLock publishLock = new StampedLock();
    private volatile long maxEvictedRevision;

    /** @param entries all service entries, from which this class removes evicted services */
    Revisions(Map<String, ServiceEntry> entries) {
        this.entries = entries;
    }

    /** Returns the latest revision. Every change up to that revision is visible. */
    long latestPublished() {
        long stamp = publishLock.writeLock();
        try {
            return lastRevision.get();
        } finally {
            publishLock.unlockWrite(stamp);
        }
    }

    /** Returns the revision to report for an unknown service. */
    long unknownServiceRevision() {
        return maxEvictedRevision;
    }

    /** Assigns a revision to the entry's pending changes and publishes them. The caller must hold the entry's lock. */
    void publish(ServiceEntry entry) {
        assignRevision(entry);
        if (entry.isEmpty()) {
            markEmpty(entry);
        }
    }

    private void assignRevision(ServiceEntry entry) {
        long stamp = publishLock.readLock();
        try {
            entry.publish(lastRevision.incrementAndGet());
        } finally {
            publishLock.unlockRead(stamp);
        }
    }

    private synchronized void markEmpty(ServiceEntry entry) {
        emptyEntries.put(entry.name(), entry);
        if (emptyEntries.size() > MAX_EMPTY_SERVICES) {
            evictLongestEmpty();
        }
    }

    /**
     * Protects an empty entry from eviction while it is modified. The caller must hold the entry's lock.
     *
     * @return false if the entry has already been evicted
     */
    synchronized boolean pin(ServiceEntry entry) {
        emptyEntries.remove(entry.name(), entry);
        return entries.get(entry.name()) == entry;
    }

    /** Undoes {@link #pin} for an entry that is still empty. The caller must hold the entry's lock. */
    synchronized void unpin(ServiceEntry entry) {
        if (entry.isPublished()) {
            markEmpty(entry);
        } else {
            entries.remove(entry.name(), entry);
        }
    }

    private void evictLongestEmpty() {
        Iterator<ServiceEntry> iterator = emptyEntries.values().iterator();
        ServiceEntry entry = iterator.next();
        iterator.remove();
        entry.clearHistory();
        maxEvictedRevision = Math.max(maxEvictedRevision, entry.revision());
        entries.remove(entry.name(), entry);
    }
}
