package io.rollcall.internal.lease;

import static io.rollcall.internal.lease.LeaseContext.LOG_FAILURE;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.event.RegistrationHealthChangedEvent;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.health.Health;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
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
 * <p><b>Concurrency.</b> The lease loop records changes while holding its own monitor, so this monitor is always
 * acquired second. Events are published outside both monitors, on the thread that calls {@link #publish}. Only one
 * thread at a time notifies listeners.
 */
final class RegistrationEvents {
    private final Registration registration;
    private final RegistrationLog log;
    private final Listeners listeners;
    private final CompletableFuture<State> termination = new CompletableFuture<>();

    @GuardedBy("this")
    private final Queue<Runnable> notifications = new ArrayDeque<>();

    @GuardedBy("this")
    private CompletableFuture<Void> upFuture = new CompletableFuture<>();

    @GuardedBy("this")
    private State state = State.REGISTERING;

    @GuardedBy("this")
    private boolean isUp;

    @GuardedBy("this")
    private boolean publishing;

    RegistrationEvents(Registration registration, RegistrationLog log, Listeners listeners) {
        this.registration = registration;
        this.log = log;
        this.listeners = listeners;
    }

    /** Records the current state. The lease loop calls this method after every possible state change. */
    synchronized void recordState(State newState, boolean currentlyUp) {
        State oldState = state;
        state = newState;
        isUp = currentlyUp;
        if (oldState != newState) {
            notifications.add(() -> listeners.notify(
                    RollcallListener::onRegistrationStateChanged,
                    new RegistrationStateChangedEvent(registration, oldState, newState)));
        }
    }

    /** Records a new result of the health checks. */
    synchronized void recordHealth(Health health) {
        notifications.add(() -> listeners.notify(
                RollcallListener::onRegistrationHealthChanged,
                new RegistrationHealthChangedEvent(
                        registration, health.isUp(), health.isUp() ? null : health.reason())));
    }

    /** Publishes the recorded changes. Futures complete first, so that a blocking listener cannot delay them. */
    void publish() {
        completeFutures();
        for (Runnable notification = tryStartPublishing(); notification != null; notification = pollNotification()) {
            Tasks.runSafely(notification, LOG_FAILURE);
        }
    }

    private void completeFutures() {
        CompletableFuture<Void> future;
        State currentState;
        boolean currentlyUp;
        synchronized (this) {
            future = upFuture;
            currentState = state;
            currentlyUp = isUp;
        }
        if (currentlyUp) {
            future.complete(null);
        }
        if (currentState.isTerminal() && termination.complete(currentState)) {
            log.logEnd(currentState);
            future.completeExceptionally(log.terminatedException(currentState));
        }
    }

    private synchronized @Nullable Runnable tryStartPublishing() {
        return publishing ? null : pollNotification();
    }

    private synchronized @Nullable Runnable pollNotification() {
        Runnable notification = notifications.poll();
        publishing = notification != null;
        return notification;
    }

    /** Returns a future that completes when the registration is up. */
    synchronized CompletableFuture<Void> whenUp(boolean currentlyUp) {
        if (state.isTerminal()) {
            return CompletableFuture.failedFuture(log.terminatedException(state));
        }
        if (upFuture.isDone() && !currentlyUp) {
            upFuture = new CompletableFuture<>();
        }
        return upFuture;
    }

    /** Returns a future that completes with the final state. */
    CompletableFuture<State> whenTerminated() {
        return termination;
    }
}
