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
    public static final String ANY_SERVICE = "";

    private final Set<T> waiters = ConcurrentHashMap.newKeySet();
    private final ConcurrentHashMap<String, Set<T>> waitersByService = new ConcurrentHashMap<>();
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
    final Set<T> waiters() {
        return waiters;
    }

    /** Returns whether a client waits for this service by name. */
    public final boolean hasWaiter(String service) {
        return waitersByService.containsKey(service);
    }

    final void addWaiter(T waiter) {
        waiters.add(waiter);
        for (String service : waiter.services()) {
            waitersByService.compute(service, (name, serviceWaiters) -> {
                Set<T> set = serviceWaiters == null ? ConcurrentHashMap.newKeySet(2) : serviceWaiters;
                set.add(waiter);
                return set;
            });
        }
    }

    /** Removes a waiting client, and returns false if it was already removed. */
    final boolean removeWaiter(T waiter) {
        boolean removed = waiters.remove(waiter);
        for (String service : waiter.services()) {
            waitersByService.computeIfPresent(service, (name, serviceWaiters) -> {
                serviceWaiters.remove(waiter);
                return serviceWaiters.isEmpty() ? null : serviceWaiters;
            });
        }
        return removed;
    }

    @Override
    public final void onServiceChanged(String serviceName) {
        if (!frozen) {
            waitersByService.getOrDefault(serviceName, Set.of()).forEach(Waiter::wake);
            waitersByService.getOrDefault(ANY_SERVICE, Set.of()).forEach(Waiter::wake);
        }
    }

    final boolean isFrozen() {
        return frozen;
    }

    /** Suspends or resumes notifications. Resuming wakes all clients, so that they receive the changes they missed. */
    public final void setFrozen(boolean frozen) {
        this.frozen = frozen;
        if (!frozen) {
            waiters.forEach(Waiter::wake);
        }
    }

    public final void endAll() {
        waiters.forEach(Waiter::end);
    }
}
