package io.rollcall.mock.internal.push;

import java.util.Locale;

/** The blocking queries that are waiting for a change. Thread-safe. */
public final class WaitingQueries extends Waiters<Waiters.Waiter> {
    private final int maxQueries;

    /** @param maxQueries the maximum number of waiting queries */
    public WaitingQueries(int maxQueries) {
        this.maxQueries = maxQueries;
    }

    /** Adds a query. Returns false if the limit is reached, in which case the query must respond immediately. */
    public boolean add(Waiter query) {
        if (waiters().size() >= maxQueries) {
            return false;
        }
        addWaiter(query);
        return true;
    }

    /** Removes a query that has completed. */
    public void remove(Waiter query) {
        removeWaiter(query);
    }

    /** Returns the name under which queries for {@code service} wait. Consul ignores the case of service names. */
    public static String keyOf(String service) {
        return service.toLowerCase(Locale.ROOT);
    }
}
