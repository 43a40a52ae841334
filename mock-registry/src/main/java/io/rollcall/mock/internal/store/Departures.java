package io.rollcall.mock.internal.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Records which instances recently left one service, and why. The number of records is limited across all services. If
 * the limit is exceeded, records are dropped, and clients do not learn why an instance left.
 *
 * <p><b>Concurrency.</b> This object's monitor guards the list. No other lock is acquired while the monitor is held.
 */
final class Departures {
    /** The maximum number of departure records across all services. This many records use a few megabytes. */
    static final int MAX_TOTAL = 20_000;

    private static final int MAX_PER_SERVICE = 32;

    private final AtomicInteger totalCount;
    private final Deque<Departure> departures = new ArrayDeque<>(0);

    /** @param totalCount the shared counter of departures across all services */
    Departures(AtomicInteger totalCount) {
        this.totalCount = totalCount;
    }

    synchronized void add(Departure departure) {
        if (departures.size() == MAX_PER_SERVICE || (totalCount.get() >= MAX_TOTAL && !departures.isEmpty())) {
            departures.removeFirst();
            totalCount.decrementAndGet();
        }
        if (totalCount.incrementAndGet() <= MAX_TOTAL) {
            departures.addLast(departure);
        } else {
            totalCount.decrementAndGet();
        }
    }

    synchronized void removeIf(Predicate<Departure> filter) {
        int previousSize = departures.size();
        if (previousSize > 0 && departures.removeIf(filter)) {
            totalCount.addAndGet(departures.size() - previousSize);
        }
    }

    synchronized List<Departure> list() {
        return List.copyOf(departures);
    }
}
