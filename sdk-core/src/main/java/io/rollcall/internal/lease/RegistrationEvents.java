package io.rollcall.internal.lease;

import io.rollcall.event.RegistrationHealthChangedEvent;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.health.Health;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the events of one registration, by completing futures, logging and notifying listeners. Listeners receive
 * each change exactly once and in order.
 *
 * <p><b>Concurrency.</b> This object's monitor guards its state. The lease loop records changes while holding its own
 * monitor, so this monitor is always acquired second. Events are published outside both monitors, on the thread that
 * calls {@link #publish}. Only one thread at a time notifies listeners.
 */
final class RegistrationEvents {
    private final Registration registration;
    private final RegistrationLog log;
    private final Listeners listeners;
    private final CompletableFuture<State> over = new CompletableFuture<>();
    private final Queue<Runnable> pending = new ArrayDeque<>();
    private CompletableFuture<Void> up = new CompletableFuture<>();
    private State state = State.REGISTERING;
    private boolean isUp;
    private boolean publishing;

    RegistrationEvents(Registration registration, RegistrationLog log, Listeners listeners) {
        this.registration = registration;
        this.log = log;
        this.listeners = listeners;
    }

    /** Records the current state. The lease loop calls this method after every possible state change. */
    synchronized void record(State now, boolean upNow) {
        State before = state;
        state = now;
        isUp = upNow;
        if (before != now) {
            pending.add(() -> listeners.notify(
                    RollcallListener::onRegistrationStateChanged,
                    new RegistrationStateChangedEvent(registration, before, now)));
        }
    }

    /** Records a new result of the health checks. */
    synchronized void record(Health health) {
        pending.add(() -> listeners.notify(
                RollcallListener::onRegistrationHealthChanged,
                new RegistrationHealthChangedEvent(
                        registration, health.isUp(), health.isUp() ? null : health.reason())));
    }

    /** Publishes the recorded changes. Futures complete first, so that a blocking listener cannot delay them. */
    void publish() {
        completeFutures();
        for (Runnable next = begin(); next != null; next = next()) {
            LeaseContext.withFailureLogging(next).run();
        }
    }

    private void completeFutures() {
        CompletableFuture<Void> waiting;
        State reached;
        boolean reachedUp;
        synchronized (this) {
            waiting = up;
            reached = state;
            reachedUp = isUp;
        }
        if (reachedUp) {
            waiting.complete(null);
        }
        if (reached.isTerminal() && over.complete(reached)) {
            log.logEnd(reached);
            waiting.completeExceptionally(log.isOver(reached));
        }
    }

    private synchronized @Nullable Runnable begin() {
        return publishing ? null : next();
    }

    private synchronized @Nullable Runnable next() {
        Runnable next = pending.poll();
        publishing = next != null;
        return next;
    }

    /** Returns a future that completes when the registration is up. */
    synchronized CompletableFuture<Void> whenUp(boolean upNow) {
        if (state.isTerminal()) {
            return CompletableFuture.failedFuture(log.isOver(state));
        }
        if (up.isDone() && !upNow) {
            up = new CompletableFuture<>();
        }
        return up;
    }

    /** Returns a future that completes with the final state. */
    CompletableFuture<State> whenOver() {
        return over;
    }
}
