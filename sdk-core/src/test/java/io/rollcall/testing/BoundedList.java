package io.rollcall.testing;

import java.util.concurrent.CopyOnWriteArrayList;

/** A list that keeps only the last 1,000 elements, so that long tests fit in memory. Thread-safe. */
public final class BoundedList<E> extends CopyOnWriteArrayList<E> {
    private static final long serialVersionUID = 1L;
    private static final int MAX_SIZE = 1_000;

    @Override
    public synchronized boolean add(E element) {
        if (size() == MAX_SIZE) {
            remove(0);
        }
        return super.add(element);
    }
}
