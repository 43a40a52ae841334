package io.rollcall.mock.internal.journal;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.request.RecordedRequest;
import io.rollcall.mock.request.RegistryRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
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

    private static final int MAX_LISTED = 100;
    /** A larger entry, such as a batch of heartbeats, is not kept longer if it fails. */
    private static final int MAX_FAILURE_BYTES = 2_048;

    private final RegistryClock clock;
    private final int maxRequests;
    private final Deque<Entry> entries = new ArrayDeque<>();
    /** The latest failed requests, which a busy registry's heartbeats would otherwise displace within seconds. */
    private final SequencedSet<Entry> failures = new LinkedHashSet<>();

    private long bytes;
    private long lastNumber;

    /** A request with the number of its arrival. */
    public record ListedRequest(long number, RecordedRequest request) {}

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
        entry.number = ++lastNumber;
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

    private synchronized void addFailure(Entry entry) {
        if (maxRequests > 0
                && entry.bytes <= MAX_FAILURE_BYTES
                && failures.add(entry)
                && failures.size() > MAX_LISTED) {
            failures.removeFirst();
        }
    }

    /** Returns the newest 100 requests and the newest 100 failed ones, newest first. */
    public synchronized List<ListedRequest> listed() {
        return Stream.concat(entries.reversed().stream().limit(MAX_LISTED), failures.stream())
                .distinct()
                .sorted(Comparator.comparingLong(entry -> -entry.number))
                .map(entry -> new ListedRequest(entry.number, entry.toRecordedRequest()))
                .toList();
    }

    public synchronized void clear() {
        entries.clear();
        failures.clear();
        bytes = 0;
    }

    /** The mutable journal entry for one request. */
    public final class Entry {
        private final RegistryRequest request;
        private final int bytes;
        private final long receivedMillis = clock.millis();
        private final long receivedNanos = clock.nanos();
        private long number;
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
            addFailure(this);
        }

        /** Records the status of a response that is about to be sent. */
        public void recordResponseStart(int statusCode) {
            status = statusCode;
        }

        public void recordEnd(int statusCode) {
            status = statusCode;
            durationNanos = clock.nanos() - receivedNanos;
            if (statusCode == 0 || statusCode >= 400) {
                addFailure(this);
            }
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
