package io.rollcall.mock.internal.push;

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
}
