package io.rollcall.registry.internal.watch;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.WatchListener;

/**
 * Notifies the listener of one watch: one event at a time, of the end once, and never after the end. For backends.
 *
 * <p><b>Concurrency.</b> Threadsafe. The listener is called under this object's monitor, which also guards the only
 * field that changes.
 */
public final class WatchEvents {
    private final WatchListener listener;
    private volatile boolean over;

    public WatchEvents(WatchListener listener) {
        this.listener = listener;
    }

    /** Publishes a view. A failure of the listener concerns that service only, and is reported as such. */
    public void changed(ServiceView view) {
        try {
            publish(view);
        } catch (RuntimeException e) {
            serviceFailed(
                    view.service(), new RegistryException(Kind.UNAVAILABLE, "The view cannot be used: " + e + ".", e));
        }
    }

    /** Publishes a view, and passes on the listener's exceptions: for backends that then request the service again. */
    public synchronized void publish(ServiceView view) {
        if (!over) {
            listener.changed(view);
        }
    }

    /** Reports that the last view of {@code service} is still current. */
    public synchronized void confirmed(String service) {
        if (!over) {
            listener.confirmed(service);
        }
    }

    /** Returns whether the application uses {@code service}. */
    public synchronized boolean isInUse(String service) {
        return !over && listener.isInUse(service);
    }

    /** Reports that changes of {@code service} are not watched while it is not in use. */
    public synchronized void paused(String service) {
        if (!over) {
            listener.paused(service);
        }
    }

    /** Reports a sign of life. */
    public synchronized void alive() {
        if (!over) {
            listener.alive();
        }
    }

    /** Reports a failure that concerns one service. */
    public synchronized void serviceFailed(String service, RegistryException cause) {
        if (!over) {
            listener.serviceFailed(service, cause);
        }
    }

    /**
     * Ends the watch because of {@code cause}, unless it is over. Errors of the backend itself are reported as such.
     */
    public synchronized void end(RuntimeException cause) {
        if (!over) {
            over = true;
            listener.ended(
                    cause instanceof RegistryException known
                            ? known
                            : new RegistryException(
                                    Kind.INVALID, "The watch failed: " + cause + ". Next: report this.", cause));
        }
    }

    /** Ends the watch without an event, because the listener's side has closed it. */
    public void close() {
        over = true;
    }

    public boolean isOver() {
        return over;
    }
}
