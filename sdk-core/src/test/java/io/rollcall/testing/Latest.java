package io.rollcall.testing;

import java.util.concurrent.CopyOnWriteArrayList;

/** A list that keeps only the last 1,000 elements, so that long tests fit in memory. Thread-safe. */
public final class Latest<E> extends CopyOnWriteArrayList<E> {
    private static final long serialVersionUID = 1L;
    private static final int MOST = 1_000;

    @Override
    public synchronized boolean add(E recorded) {
        if (size() == MOST) {
            remove(0);
        }
        return super.add(recorded);
    }
}
