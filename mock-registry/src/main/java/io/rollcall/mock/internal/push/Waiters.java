package io.rollcall.mock.internal.push;

import io.rollcall.mock.internal.store.ChangeListener;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Indexes waiting clients by service, so that a change wakes only the clients that watch that service. Thread-safe.
 *
 * @param <T> the type of waiting client
 */
public abstract class Waiters<T extends Waiters.Waiter> implements ChangeListener {
    /** The wildcard for all services. No real service has an empty name. */
    public static final String ANY = "";

    private final Set<T> all = ConcurrentHashMap.newKeySet();
    private final ConcurrentHashMap<String, Set<T>> byService = new ConcurrentHashMap<>();
    private volatile boolean frozen;

    Waiters() {}

    /** A client that waits for changes. Its methods must not block, and any thread may call them. */
    public interface Waiter {
        Collection<String> services();

        void wake();

        /** Stops waiting because the registry is shutting down. */
        void end();
    }

    /** Returns a live view of all waiting clients. */
    final Set<T> all() {
        return all;
    }

    final void enter(T waiter) {
        all.add(waiter);
        for (String service : waiter.services()) {
            byService.compute(service, (name, known) -> {
                Set<T> set = known == null ? ConcurrentHashMap.newKeySet(2) : known;
                set.add(waiter);
                return set;
            });
        }
    }

    /** Removes a waiting client, and returns false if it was already removed. */
    final boolean leave(T waiter) {
        boolean left = all.remove(waiter);
        for (String service : waiter.services()) {
            byService.computeIfPresent(service, (name, known) -> {
                known.remove(waiter);
                return known.isEmpty() ? null : known;
            });
        }
        return left;
    }

    @Override
    public final void onServiceChanged(String serviceName) {
        if (!frozen) {
            byService.getOrDefault(serviceName, Set.of()).forEach(Waiter::wake);
            byService.getOrDefault(ANY, Set.of()).forEach(Waiter::wake);
        }
    }

    final boolean isFrozen() {
        return frozen;
    }

    /** Suspends or resumes notifications. Resuming wakes all clients, so that they receive the changes they missed. */
    public final void freeze(boolean now) {
        frozen = now;
        if (!now) {
            all.forEach(Waiter::wake);
        }
    }

    public final void endAll() {
        all.forEach(Waiter::end);
    }
}
