package io.rollcall.mock.internal.push;

/** The blocking queries that are waiting for a change. Thread-safe. */
public final class WaitingQueries extends Waiters<Waiters.Waiter> {
    private final int maximum;

    /** @param maximum the maximum number of waiting queries */
    public WaitingQueries(int maximum) {
        this.maximum = maximum;
    }

    /** Adds a query. Returns false if the limit is reached, in which case the query must respond immediately. */
    public boolean add(Waiter query) {
        if (all().size() >= maximum) {
            return false;
        }
        enter(query);
        return true;
    }

    /** Removes a query that has completed. */
    public void remove(Waiter query) {
        leave(query);
    }
}
