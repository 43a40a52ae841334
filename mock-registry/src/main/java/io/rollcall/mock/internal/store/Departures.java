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
    static final int MAX = 20_000;

    private static final int MAX_OF_SERVICE = 32;

    private final AtomicInteger all;
    private final Deque<Departure> newest = new ArrayDeque<>(0);

    /** @param all the shared counter of departures across all services */
    Departures(AtomicInteger all) {
        this.all = all;
    }

    synchronized void add(Departure departure) {
        if (newest.size() == MAX_OF_SERVICE || (all.get() >= MAX && !newest.isEmpty())) {
            newest.removeFirst();
            all.decrementAndGet();
        }
        if (all.incrementAndGet() <= MAX) {
            newest.addLast(departure);
        } else {
            all.decrementAndGet();
        }
    }

    synchronized void forget(Predicate<Departure> which) {
        int before = newest.size();
        if (before > 0 && newest.removeIf(which)) {
            all.addAndGet(newest.size() - before);
        }
    }

    synchronized List<Departure> list() {
        return List.copyOf(newest);
    }
}
