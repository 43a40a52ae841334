package io.rollcall.internal.lease;

import io.rollcall.event.HeartbeatOverdueEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.internal.health.Health;
import io.rollcall.internal.lease.LeaseRequest.Kind;
import io.rollcall.internal.lease.LeaseState.Phase;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one instance registered: gets the due request from its {@link LeaseState}, sends it, applies the result, and
 * sets a timer for the next one.
 *
 * <p><b>Concurrency.</b> The state, {@code sending} and the timer are guarded by this object's monitor. Setting
 * {@code sending} claims the right to send. The claim's holder, one thread of the IO pool, chooses a request under the
 * monitor, sends it without, and applies the result before the claim is released. So requests of one instance never
 * overlap: a removal is sent after every earlier request has ended, and no request follows it. Events are recorded in
 * {@link RegistrationEvents} under the monitor and published outside it, after the claim has been released.
 */
public final class LeaseLoop implements ManagedRegistration {
    private final LeaseContext context;
    private final Supplier<Health> health;
    private final RegistrationLog log;
    private final RegistrationEvents events;
    private final LeaseState state;
    private final InstanceIdentity identity;
    private final CompletableFuture<Void> firstResult = new CompletableFuture<>();
    private @Nullable ScheduledFuture<?> timer;
    private boolean sending;
    private long reportedOverdue;

    /** @param health the combined result of the checks that this instance depends on; must not block */
    LeaseLoop(CompletedInstance completed, LeaseContext context, Supplier<Health> health) {
        ServiceInstance instance = completed.instance();
        this.context = context;
        this.health = health;
        this.log = new RegistrationLog(instance.service() + "/" + instance.id());
        this.events = new RegistrationEvents(this, log, context.listeners());
        boolean keepsStatus = context.backend().capabilities().contains(Capability.STATUS);
        this.state = new LeaseState(
                completed, context.timing(), keepsStatus, context.time().nanoTime());
        this.identity = new InstanceIdentity(completed, context, log, state, this);
        if (health.get().checked()) {
            state.health(InstanceStatus.STARTING, context.time().nanoTime());
        }
    }

    /** Sends the due request, or sets the timer for the next one. May be called at any time, from any thread. */
    void wake() {
        synchronized (this) {
            cancelTimer();
            if (sending) {
                return;
            }
            if (state.lateBy(now()) < 0) {
                state.due().ifPresent(due -> timer = context.after(due - now(), this::wake));
                return;
            }
            sending = true;
        }
        try {
            context.runtime().io().execute(this::sendAndContinue);
        } catch (Throwable e) { // Also an Error: the system may be unable to create a thread.
            releaseSending();
            log.rejected(e);
        }
    }

    /** Sends one request and continues, whatever the result. */
    private void sendAndContinue() {
        try {
            sendNext();
        } catch (Throwable e) { // A turn that failed is followed by a backoff, even if it cannot be logged.
            synchronized (this) {
                state.turnFailed(now());
            }
            log.turnFailed(e);
        } finally {
            releaseSending();
            wake();
            events.publish();
        }
    }

    private synchronized void releaseSending() {
        sending = false;
    }

    private void sendNext() {
        try {
            identity.updateHost();
        } catch (IllegalStateException e) { // A lookup without a result counts as a failed request.
            RegistryException unknown =
                    new RegistryException(RegistryException.Kind.UNAVAILABLE, String.valueOf(e.getMessage()), e);
            apply(new LeaseResult(LeaseRequest.nothing(instance()), null, unknown, now()));
            return;
        }
        LeaseResult result = send();
        if (result != null && result.isConflict() && identity.resolve(Objects.requireNonNull(result.failure()))) {
            result = Objects.requireNonNullElse(send(), result);
        }
        if (result != null) {
            apply(result);
        }
    }

    /** Sends the due request. Returns null if none is due. */
    private @Nullable LeaseResult send() {
        identity.removeFormerEntries();
        long sentAt = now();
        LeaseRequest request;
        synchronized (this) {
            request = state.next(sentAt);
        }
        return request.kind() == Kind.NOTHING ? null : request.sendTo(context.backend(), sentAt, log);
    }

    /** Without a host, nothing can have been registered. */
    private boolean hasHost() {
        return !instance().host().isEmpty();
    }

    private void apply(LeaseResult result) {
        State before;
        boolean isStandby;
        synchronized (this) {
            before = recordState();
            state.apply(result, now());
            isStandby = result.isConflict() && state.isStandby();
            recordState();
        }
        if (isStandby) {
            log.standby();
        } else {
            log.result(result, before);
        }
        log.takenOut(isTakenOut());
        if (result.failure() == null || isStandby) {
            firstResult.complete(null);
        } else {
            firstResult.completeExceptionally(result.failure());
        }
    }

    private synchronized State recordState() {
        long now = now();
        State reached = state.state(now);
        events.record(reached, state.isUp(now));
        return reached;
    }

    /** Called periodically by the watchdog: reports an overdue request, and wakes a loop whose timer was lost. */
    void checkOverdue() {
        long lateBy;
        boolean late;
        boolean firstReport;
        synchronized (this) {
            recordState();
            lateBy = state.lateBy(now());
            late = lateBy > LeaseTiming.maxBackoff(state.lease());
            long due = now() - lateBy;
            firstReport = late && due != reportedOverdue;
            reportedOverdue = late ? due : reportedOverdue;
        }
        if (firstReport) {
            log.overdue();
            context.listeners()
                    .notify(
                            RollcallListener::onHeartbeatOverdue,
                            new HeartbeatOverdueEvent(this, Duration.ofNanos(lateBy)));
        }
        if (late) {
            wake();
        }
        events.publish();
    }

    @Override
    public void healthChanged() {
        synchronized (this) {
            Health newest = health.get();
            if (!state.health(newest.status(), now())) {
                return;
            }
            events.record(newest);
            recordState();
        }
        wake();
        events.publish();
    }

    @Override
    public synchronized ServiceInstance instance() {
        return state.instance();
    }

    @Override
    public synchronized State state() {
        return state.state(now());
    }

    @Override
    public synchronized boolean isUp() {
        return state.isUp(now());
    }

    @Override
    public @Nullable String problem() {
        RegistryException error = lastError();
        if (error != null) {
            return error.getMessage();
        }
        Health now = health.get();
        return isTakenOut() ? RegistrationLog.TAKEN_OUT : now.isUp() ? null : now.reason();
    }

    private synchronized boolean isTakenOut() {
        return state.isTakenOut();
    }

    @Override
    public synchronized @Nullable RegistryException lastError() {
        return state.lastError();
    }

    @Override
    public void awaitUp(Duration timeout) {
        Waiting.forUp(up(), timeout, this);
    }

    @Override
    public CompletionStage<Void> whenUp() {
        return stage(up());
    }

    <T extends @Nullable Object> CompletionStage<T> stage(CompletableFuture<T> future) {
        return context.runtime().stage(future);
    }

    /** As {@link #whenUp}, for the SDK. */
    synchronized CompletableFuture<Void> up() {
        return events.whenUp(isUp());
    }

    CompletableFuture<Void> whenFirstResult() {
        return firstResult;
    }

    @Override
    public CompletableFuture<State> whenOver() {
        return events.whenOver();
    }

    /** Whether callers see the instance as DRAINING, or not at all. */
    synchronized boolean isOutOfTraffic() {
        return state.isOutOfTraffic(sending, now());
    }

    @Override
    public void update(Consumer<ServiceInstance.Builder> change) {
        boolean replaced = false;
        while (!replaced) {
            replaced = replace(chosen(), change);
        }
        wake();
        events.publish();
    }

    private synchronized ServiceInstance chosen() {
        return state.chosen();
    }

    /** @return false if another update intervened */
    private boolean replace(ServiceInstance before, Consumer<ServiceInstance.Builder> change) {
        ServiceInstance after = DesiredState.changed(before, change);
        synchronized (this) {
            if (state.phase() != Phase.OPEN) {
                throw log.isOver(state());
            }
            boolean unchanged = state.chosen() == before;
            if (unchanged && !after.equals(before)) {
                state.choose(after, now());
                recordState();
            }
            return unchanged;
        }
    }

    /** Starts closing, unless that has started already; completes with the final state. */
    @Override
    public CompletionStage<State> closeAsync() {
        synchronized (this) {
            if (state.phase() == Phase.OPEN) {
                boolean mayYetRegister = sending && hasHost();
                long delay =
                        state.remainingDrainDelay(context.config().drainDelay().toNanos(), mayYetRegister, now());
                state.drain(mayYetRegister, now());
                scheduleRemoval(delay);
                recordState();
            }
        }
        wake();
        events.publish();
        return stage(whenOver());
    }

    /** Like {@link #closeAsync}, but with only one attempt to remove the instance: if that fails, the lease expires. */
    void closeWithOneAttempt() {
        synchronized (this) {
            state.limitRemovalToOneAttempt();
        }
        closeAsync();
    }

    private void scheduleRemoval(long delay) {
        if (state.phase() == Phase.DRAINING) {
            ScheduledFuture<?> bound =
                    context.after(delay + context.config().closeTimeout().toNanos(), this::abandon);
            if (bound == null || context.after(delay, this::remove) == null) {
                state.remove(now());
            } else {
                whenOver().thenRun(() -> bound.cancel(false));
            }
        }
    }

    private void remove() {
        synchronized (this) {
            state.remove(now());
        }
        wake();
    }

    /** Ends the registration without the registry's confirmation. */
    @Override
    public void abandon() {
        synchronized (this) {
            if (state.phase() == Phase.OVER) {
                return;
            }
            state.end(State.ABANDONED);
            cancelTimer();
            recordState();
        }
        events.publish();
    }

    @Override
    public void removeAgain() {
        context.backend().deregister(instance());
    }

    @Override
    public void close() {
        closeAsync();
        if (!Waiting.forEnd(whenOver(), context.config().closeBound())) {
            abandon();
        }
    }

    private synchronized void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private long now() {
        return context.time().nanoTime();
    }

    /** Whether another registration may claim the id. */
    synchronized boolean isClosing() {
        return state.phase() != Phase.OPEN;
    }

    @Override
    public String toString() {
        return log.name() + " " + state();
    }
}
