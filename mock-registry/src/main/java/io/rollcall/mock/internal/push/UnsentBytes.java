package io.rollcall.mock.internal.push;

import io.rollcall.mock.clock.RegistryClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of responses and events that clients have not read yet. Callers reserve memory before they
 * serialize a body. A body that several clients share is counted once.
 *
 * <p>When the memory limit is reached, this class closes the connections that have been reading their data for the
 * longest time. A connection is never closed during the first second of a response or event. Closing a connection takes
 * time, so memory use may briefly exceed the limit by 50%.
 *
 * <p><b>Concurrency.</b> Thread-safe. This object's monitor guards all state, and is not held while connections are
 * closed.
 */
public final class UnsentBytes {
    private static final long SLOW_READER_NANOS = Duration.ofSeconds(1).toNanos();
    /** Responses below this size do not count toward the memory limit. */
    private static final int MIN_COUNTED_BYTES = 4 * 1024;

    private final RegistryClock clock;
    private final long maxBytes;
    /** The number of clients that are reading each shared body. */
    private final Map<Object, Integer> readerCounts = new IdentityHashMap<>();

    private final Set<Reservation> reservations = new LinkedHashSet<>();
    private long totalBytes;
    /** The bytes that are still reserved for slow connections that are being closed. */
    private long closingBytes;

    public UnsentBytes(RegistryClock clock, long maxBytes) {
        this.clock = clock;
        this.maxBytes = maxBytes;
    }

    public long maxBytes() {
        return maxBytes;
    }

    public synchronized long total() {
        return totalBytes;
    }

    /**
     * Reserves memory for a body until it is sent.
     *
     * @param content an object that identifies the body, even before the body is serialized
     * @param size an upper bound on the body size, in bytes
     * @param abort closes the client's connection, and may be called on any thread
     * @return the reservation to release after sending, or null if no memory is available
     */
    public @Nullable Reservation reserve(Object content, long size, Runnable abort) {
        Reservation reservation = new Reservation(content, size, abort, clock.nanos());
        if (size < MIN_COUNTED_BYTES) {
            return reservation;
        }
        List<Reservation> slowReaders;
        boolean reserved;
        synchronized (this) {
            slowReaders = evictSlowReaders(reservation);
            reserved = readerCounts.containsKey(content)
                    || totalBytes + size <= maxBytes && totalBytes + closingBytes + size <= maxBytes + maxBytes / 2;
            if (reserved) {
                reservations.add(reservation);
                totalBytes += readerCounts.merge(content, 1, Integer::sum) == 1 ? size : 0;
            }
        }
        slowReaders.forEach(reader -> reader.abort.run());
        return reserved ? reservation : null;
    }

    private List<Reservation> evictSlowReaders(Reservation reservation) {
        List<Reservation> slowReaders = new ArrayList<>();
        Iterator<Reservation> oldestFirst = reservations.iterator();
        while (!readerCounts.containsKey(reservation.content)
                && totalBytes + reservation.size > maxBytes
                && oldestFirst.hasNext()) {
            Reservation candidate = oldestFirst.next();
            if (reservation.startNanos - candidate.startNanos < SLOW_READER_NANOS) {
                break;
            }
            oldestFirst.remove();
            candidate.closingBytes = removeReader(candidate);
            closingBytes += candidate.closingBytes;
            slowReaders.add(candidate);
        }
        return slowReaders;
    }

    /** Removes one reader of a body, and returns the number of bytes freed. */
    private long removeReader(Reservation reservation) {
        boolean isShared = readerCounts.merge(reservation.content, -1, Integer::sum) > 0;
        if (!isShared) {
            readerCounts.remove(reservation.content);
        }
        // Overwrite the reference to the body, so that the body can be garbage collected. The reservation itself stays
        // reachable from its connection.
        reservation.content = reservation;
        long freedBytes = isShared ? 0 : reservation.size;
        totalBytes -= freedBytes;
        return freedBytes;
    }

    /** A memory reservation for bytes that one client has not read yet. */
    public final class Reservation {
        private Object content;
        private final long size;
        private final Runnable abort;
        private final long startNanos;
        private long closingBytes;

        private Reservation(Object content, long size, Runnable abort, long startNanos) {
            this.content = content;
            this.size = size;
            this.abort = abort;
            this.startNanos = startNanos;
        }

        /** Releases the reservation. Subsequent calls have no effect. */
        public void release() {
            synchronized (UnsentBytes.this) {
                if (reservations.remove(this)) {
                    removeReader(this);
                }
                UnsentBytes.this.closingBytes -= closingBytes;
                closingBytes = 0;
            }
        }
    }
}
