package io.rollcall.internal.call.shared;

import io.rollcall.loadbalancer.Selection;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the responses whose body has not been read completely. If the caller never closes a response, the call would
 * count as in flight forever. This class therefore completes such a call when its attempt is garbage-collected. OkHttp
 * handles leaked connections in the same way.
 *
 * <p><em>Concurrency:</em> thread-safe. The garbage collector adds leaked responses to a queue. That queue is processed
 * whenever any call starts an attempt.
 */
public final class OpenResponses {
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final String EVENT_STREAM = "text/event-stream";

    private final Set<Entry> entries = ConcurrentHashMap.newKeySet();
    private final ReferenceQueue<Object> leakQueue = new ReferenceQueue<>();

    /**
     * Starts tracking the response to {@code attempt}. The selection stays in flight until the entry is
     * {@linkplain #untrack removed}.
     */
    public Entry track(Object attempt, Selection selection, int status, @Nullable String contentType) {
        Entry entry = new Entry(attempt, leakQueue, selection, isFinite(status, contentType));
        entries.add(entry);
        return entry;
    }

    /** Replaces {@code entry} with an entry that counts as leaked after {@code owner} has been garbage-collected. */
    public Entry changeOwner(Entry entry, Object owner) {
        Entry newEntry = new Entry(owner, leakQueue, entry.selection, entry.finite);
        newEntry.beingRead = entry.beingRead;
        entries.add(newEntry);
        untrack(entry);
        return newEntry;
    }

    /**
     * Returns false for event streams and upgraded connections. Shutdown does not wait for such responses, because they
     * may last indefinitely.
     */
    private static boolean isFinite(int status, @Nullable String contentType) {
        return status != SWITCHING_PROTOCOLS
                && (contentType == null || !contentType.regionMatches(true, 0, EVENT_STREAM, 0, EVENT_STREAM.length()));
    }

    public void untrack(Entry entry) {
        entries.remove(entry);
    }

    /**
     * Returns whether any caller is still reading a response body. Event streams and upgraded connections do not count.
     */
    boolean isAnyBeingRead() {
        closeLeaked();
        return entries.stream().anyMatch(Entry::isBeingRead);
    }

    /** Returns the open responses, even if unread, except for event streams and upgraded connections. */
    Set<Entry> snapshot() {
        return entries.stream().filter(entry -> entry.finite).collect(Collectors.toSet());
    }

    public void closeLeaked() {
        for (Reference<?> reference = leakQueue.poll(); reference != null; reference = leakQueue.poll()) {
            Entry entry = (Entry) reference;
            untrack(entry);
            entry.selection.close();
        }
    }

    /**
     * A tracked response. The entry holds no strong reference to the attempt, so a leaked attempt can be
     * garbage-collected. The entry does hold the request context of the selection, so that context must not refer to
     * the attempt or the response.
     */
    public static final class Entry extends PhantomReference<Object> {
        private final Selection selection;
        private final boolean finite;
        private volatile boolean beingRead;
        private volatile BooleanSupplier isReaderWaiting = () -> false;

        private Entry(Object attempt, ReferenceQueue<Object> leakQueue, Selection selection, boolean finite) {
            super(attempt, leakQueue);
            this.selection = selection;
            this.finite = finite;
        }

        public void markBeingRead() {
            beingRead = true;
        }

        /** Also counts the response as being read while the condition holds, which must not refer to the attempt. */
        public void watchReader(BooleanSupplier isReaderWaiting) {
            this.isReaderWaiting = isReaderWaiting;
        }

        private boolean isBeingRead() {
            return finite && (beingRead || isReaderWaiting.getAsBoolean());
        }
    }
}
