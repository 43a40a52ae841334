package io.rollcall.internal.discovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.event.ServiceRefreshedEvent;
import io.rollcall.event.Subscription;
import io.rollcall.event.UnconfirmedChangedEvent;
import io.rollcall.internal.event.CallbackFailures;
import io.rollcall.internal.event.Listeners;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.model.ServiceSnapshot;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the changes of one service to listeners and subscribers, one change at a time and in order. Listeners must
 * be fast, and run on the delivering thread. Subscribers may be slow, and run on the given executor. If a subscriber
 * throws an exception, the exception is logged and the remaining subscribers are still notified.
 *
 * <p><em>Concurrency:</em> thread-safe. The caller's lock determines the order of {@link #queueChange} calls. One
 * thread at a time delivers the changes in that order, without holding the caller's lock.
 */
final class ChangeNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeNotifier.class);

    private final List<Consumer<ServiceChangedEvent>> subscribers = new CopyOnWriteArrayList<>();
    private final SerialExecutor executor;
    private final Listeners listeners;
    private final CallbackFailures failures = new CallbackFailures(LOG);

    @GuardedBy("this")
    private final Queue<Change> changes = new ArrayDeque<>();

    @GuardedBy("this")
    private boolean delivering;

    private record Change(ServiceSnapshot before, ServiceSnapshot after) {}

    /** Creates a notifier that notifies {@code listeners} before any subscribers. */
    ChangeNotifier(Executor executor, Listeners listeners) {
        this.executor = new SerialExecutor(executor);
        this.listeners = listeners;
    }

    Subscription subscribe(Consumer<ServiceChangedEvent> subscriber) {
        Consumer<ServiceChangedEvent> wrapper = subscriber::accept;
        subscribers.add(wrapper);
        return () -> subscribers.remove(wrapper);
    }

    boolean hasSubscribers() {
        return !subscribers.isEmpty();
    }

    /** Queues a snapshot replacement for delivery. The two snapshots may have the same instances. */
    synchronized void queueChange(ServiceSnapshot before, ServiceSnapshot after) {
        changes.add(new Change(before, after));
    }

    void deliverLater() {
        executor.execute(this::deliver);
    }

    /** Delivers all queued changes, unless another thread is already delivering. The caller must not hold a lock. */
    void deliver() {
        synchronized (this) {
            if (delivering) {
                return;
            }
            delivering = true;
        }
        Change change = null;
        try {
            for (change = pollChange(); change != null; change = pollChange()) {
                deliver(change);
            }
        } finally {
            if (change != null) {
                synchronized (this) {
                    delivering = false;
                }
            }
        }
    }

    /**
     * Returns the next queued change. If the queue is empty, this method returns null and clears the {@code delivering}
     * flag, so that another thread can deliver future changes.
     */
    private synchronized @Nullable Change pollChange() {
        Change change = changes.poll();
        delivering = change != null;
        return change;
    }

    private void deliver(Change change) {
        ServiceSnapshot before = change.before;
        ServiceSnapshot after = change.after;
        if (!before.instances().equals(after.instances())) {
            ServiceChangedEvent event = ServiceChangedEvent.between(before, after);
            listeners.notify(RollcallListener::onServiceChanged, event);
            if (!subscribers.isEmpty()) {
                notifySubscribers(event);
            }
        }
        if (!Objects.equals(before.unconfirmed(), after.unconfirmed())) {
            listeners.notify(
                    RollcallListener::onUnconfirmedChanged,
                    new UnconfirmedChangedEvent(after.service(), before.unconfirmed(), after.unconfirmed()));
        }
        listeners.notifyInstrumentation(InstrumentationListener::onServiceRefreshed, new ServiceRefreshedEvent(after));
    }

    private void notifySubscribers(ServiceChangedEvent event) {
        executor.execute(() -> subscribers.forEach(subscriber -> notify(subscriber, event)));
    }

    private void notify(Consumer<ServiceChangedEvent> subscriber, ServiceChangedEvent event) {
        Tasks.runSafely(
                () -> subscriber.accept(event),
                e -> failures.record(
                        "A subscriber of " + event.service() + " failed; notifying the remaining subscribers.",
                        subscriber,
                        e));
    }
}
