package io.rollcall.mock.internal.push;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the subscribers of each service and wakes them when the service changes. Thread-safe.
 *
 * <p><b>Concurrency.</b> Waking a subscriber only schedules a task on its I/O thread. A slow subscriber therefore never
 * delays the thread that made the change.
 */
public final class PushHub extends Waiters<Subscriber> {
    private static final long SUBSCRIBER_BYTES = 2_048;
    private static final long SERVICE_BYTES = 400;
    /** Undertow keeps three copies of the request headers: in the parser, as strings, and in its collections. */
    private static final long HEAD_COPIES = 3;

    private final AtomicInteger reservedSubscribers = new AtomicInteger();
    private final AtomicLong reservedBytes = new AtomicLong();
    private final int maxSubscribers;
    private final long maxBytes;

    /**
     * Creates a hub.
     *
     * @param maxSubscribers the maximum number of subscribers
     * @param maxBytes the memory limit for all subscriptions, in bytes
     */
    public PushHub(int maxSubscribers, long maxBytes) {
        this.maxSubscribers = maxSubscribers;
        this.maxBytes = maxBytes;
    }

    /** The result of reserving capacity for a subscriber. */
    public enum Reservation {
        /** The reservation succeeded. */
        DONE,
        /** The maximum number of subscribers is reached. */
        TOO_MANY,
        /** The memory limit for subscriptions is reached. */
        TOO_LARGE
    }

    /** Reserves capacity for one subscriber that needs the given number of bytes. */
    public Reservation reserve(long memoryBytes) {
        if (reservedSubscribers.incrementAndGet() > maxSubscribers) {
            reservedSubscribers.decrementAndGet();
            return Reservation.TOO_MANY;
        }
        if (reservedBytes.addAndGet(memoryBytes) > maxBytes) {
            reservedBytes.addAndGet(-memoryBytes);
            reservedSubscribers.decrementAndGet();
            return Reservation.TOO_LARGE;
        }
        return Reservation.DONE;
    }

    /**
     * Returns a generous estimate of the memory that a subscription needs, in bytes. Subscriptions to the same service
     * share an entry in the index of subscribers, but the estimate counts that entry for every subscription.
     *
     * @param headBytes the size of the request headers, which stay in memory while the connection is open
     */
    public static long estimateMemory(List<String> services, long headBytes) {
        return SUBSCRIBER_BYTES
                + HEAD_COPIES * headBytes
                + services.stream()
                        .mapToLong(name -> SERVICE_BYTES + name.length())
                        .sum();
    }

    /** Returns the estimated memory of all subscriptions, in bytes. */
    public long bytes() {
        return reservedBytes.get();
    }

    /** Returns the memory limit for all subscriptions, in bytes. */
    public long maxBytes() {
        return maxBytes;
    }

    public int maxSubscribers() {
        return maxSubscribers;
    }

    public int subscribers() {
        return waiters().size();
    }

    /**
     * Adds a subscriber and sends its initial snapshots. Call this method on the subscriber's I/O thread, after
     * {@link #reserve}.
     */
    public void add(Subscriber subscriber) {
        addWaiter(subscriber);
        subscriber.start(this::isFrozen, () -> remove(subscriber));
    }

    /** Sends a keep-alive comment on each idle stream, and closes streams whose clients have stopped reading. */
    public void keepAlive() {
        waiters().forEach(Subscriber::keepAlive);
    }

    private void remove(Subscriber subscriber) {
        if (removeWaiter(subscriber)) {
            reservedSubscribers.decrementAndGet();
            reservedBytes.addAndGet(-subscriber.memory());
        }
    }
}
