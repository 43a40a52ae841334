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
    private static final long SLOW_NANOS = Duration.ofSeconds(1).toNanos();
    /** Responses below this size do not count toward the memory limit. */
    private static final int SMALL = 4 * 1024;

    private final RegistryClock clock;
    private final long maximum;
    /** The number of clients that are reading each shared body. */
    private final Map<Object, Integer> readers = new IdentityHashMap<>();

    private final Set<Hold> holds = new LinkedHashSet<>();
    private long total;
    /** The bytes that are still reserved for slow connections that are being closed. */
    private long closing;

    public UnsentBytes(RegistryClock clock, long maximum) {
        this.clock = clock;
        this.maximum = maximum;
    }

    public long maximum() {
        return maximum;
    }

    public synchronized long total() {
        return total;
    }

    /**
     * Reserves memory for a body until it is sent.
     *
     * @param content an object that identifies the body, even before the body is serialized
     * @param size an upper bound on the body size, in bytes
     * @param abort closes the client's connection, and may be called on any thread
     * @return the reservation to release after sending, or null if no memory is available
     */
    public @Nullable Hold hold(Object content, long size, Runnable abort) {
        Hold hold = new Hold(content, size, abort, clock.nanos());
        if (size < SMALL) {
            return hold;
        }
        List<Hold> slow;
        boolean held;
        synchronized (this) {
            slow = roomFor(hold);
            held = readers.containsKey(content)
                    || total + size <= maximum && total + closing + size <= maximum + maximum / 2;
            if (held) {
                holds.add(hold);
                total += readers.merge(content, 1, Integer::sum) == 1 ? size : 0;
            }
        }
        slow.forEach(each -> each.abort.run());
        return held ? hold : null;
    }

    private List<Hold> roomFor(Hold wanted) {
        List<Hold> slow = new ArrayList<>();
        Iterator<Hold> longest = holds.iterator();
        while (!readers.containsKey(wanted.content) && total + wanted.size > maximum && longest.hasNext()) {
            Hold candidate = longest.next();
            if (wanted.since - candidate.since < SLOW_NANOS) {
                break;
            }
            longest.remove();
            candidate.closing = removeReader(candidate);
            closing += candidate.closing;
            slow.add(candidate);
        }
        return slow;
    }

    /** Removes one reader of a body, and returns the number of bytes freed. */
    private long removeReader(Hold hold) {
        boolean isShared = readers.merge(hold.content, -1, Integer::sum) > 0;
        if (!isShared) {
            readers.remove(hold.content);
        }
        // Overwrite the reference to the body, so that the body can be garbage collected. The Hold object itself stays
        // reachable from its connection.
        hold.content = hold;
        long freed = isShared ? 0 : hold.size;
        total -= freed;
        return freed;
    }

    /** A memory reservation for bytes that one client has not read yet. */
    public final class Hold {
        private Object content;
        private final long size;
        private final Runnable abort;
        private final long since;
        private long closing;

        private Hold(Object content, long size, Runnable abort, long since) {
            this.content = content;
            this.size = size;
            this.abort = abort;
            this.since = since;
        }

        /** Releases the reservation. Subsequent calls have no effect. */
        public void release() {
            synchronized (UnsentBytes.this) {
                if (holds.remove(this)) {
                    removeReader(this);
                }
                UnsentBytes.this.closing -= closing;
                closing = 0;
            }
        }
    }
}
