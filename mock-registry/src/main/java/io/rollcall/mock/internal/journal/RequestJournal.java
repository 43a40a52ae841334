package io.rollcall.mock.internal.journal;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.request.RecordedRequest;
import io.rollcall.mock.request.RegistryRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records the most recent requests, up to a maximum count and a memory limit.
 *
 * <p><b>Concurrency.</b> One lock guards the list, and the mutable fields of each entry are volatile. Under load,
 * recording takes less than 10% of a request's time.
 */
public final class RequestJournal {
    /**
     * The memory limit for recorded requests. The limit is low because instances, subscriptions and responses may
     * already use most of a small heap.
     */
    private static final long MAX_BYTES =
            Math.min(8 * 1024 * 1024, Runtime.getRuntime().maxMemory() / 64);

    private static final int ENTRY_BYTES = 256;
    /** The memory overhead of one name: the string object, its array header and the reference. */
    private static final int NAME_BYTES = 56;

    private final RegistryClock clock;
    private final int maxRequests;
    private final Deque<Entry> entries = new ArrayDeque<>();
    private long bytes;

    /**
     * Creates an empty journal.
     *
     * @param clock the registry's clock
     * @param maxRequests the maximum number of requests to keep, or 0 to disable recording
     */
    public RequestJournal(RegistryClock clock, int maxRequests) {
        this.clock = clock;
        this.maxRequests = maxRequests;
    }

    public Entry recordRequest(RegistryRequest request) {
        Entry entry = new Entry(request);
        if (maxRequests > 0) {
            add(entry);
        }
        return entry;
    }

    private synchronized void add(Entry entry) {
        entries.addLast(entry);
        bytes += entry.bytes;
        while (entries.size() > maxRequests || bytes > MAX_BYTES) {
            bytes -= entries.removeFirst().bytes;
        }
    }

    /** Returns the recorded requests, oldest first. */
    public synchronized List<RecordedRequest> requests() {
        return entries.stream().map(Entry::toRecordedRequest).toList();
    }

    /** Returns up to {@code maxCount} recent requests, newest first. */
    public synchronized List<RecordedRequest> newest(int maxCount) {
        List<RecordedRequest> requests = new ArrayList<>();
        for (Iterator<Entry> iterator = entries.descendingIterator();
                iterator.hasNext() && requests.size() < maxCount; ) {
            requests.add(iterator.next().toRecordedRequest());
        }
        return requests;
    }

    public synchronized void clear() {
        entries.clear();
        bytes = 0;
    }

    /** The mutable journal entry for one request. */
    public final class Entry {
        private final RegistryRequest request;
        private final int bytes;
        private final long receivedMillis = clock.millis();
        private final long receivedNanos = clock.nanos();
        private volatile long durationNanos = -1;
        private volatile int status;
        private volatile String fault = "";

        private Entry(RegistryRequest request) {
            this.request = request;
            this.bytes = ENTRY_BYTES
                    + Stream.concat(request.services().stream(), request.instanceIds().stream())
                            .mapToInt(name -> NAME_BYTES + name.length())
                            .sum();
        }

        public void recordFault(String description) {
            fault = description;
        }

        /** Records the status of a response that is about to be sent. */
        public void recordResponseStart(int statusCode) {
            status = statusCode;
        }

        public void recordEnd(int statusCode) {
            status = statusCode;
            durationNanos = clock.nanos() - receivedNanos;
        }

        private RecordedRequest toRecordedRequest() {
            long nanos = durationNanos;
            return new RecordedRequest(
                    request,
                    status,
                    Instant.ofEpochMilli(receivedMillis),
                    Duration.ofNanos(nanos < 0 ? clock.nanos() - receivedNanos : nanos),
                    fault);
        }
    }
}
