package io.rollcall.internal.discovery;

import io.rollcall.model.RefusedEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.ServiceView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the newest view (instance list) of a service, and decides whether an incoming view replaces it.
 *
 * <p>A registry starts a new <em>incarnation</em> whenever it loses its data. Revisions from different incarnations
 * cannot be compared. A late response may still carry a view from the previous incarnation. Such a view is stale if its
 * request or watch started before Rollcall first saw the current incarnation.
 *
 * <p>This class is not thread-safe.
 */
final class CurrentView {
    /** Tracks the instances that are still used although the registry no longer lists them. */
    LostInstances lost;

    private @Nullable ServiceView view;
    private boolean fromDisk;
    private @Nullable String previousIncarnation;
    private long replacedNanos;

    CurrentView(DiscoveryConfig config) {
        this.lost = new LostInstances(config);
    }

    /**
     * Applies an instance list that an earlier run stored on disk. The first response from the registry always replaces
     * the stored list.
     */
    void restore(ServiceView stored) {
        view = stored;
        fromDisk = true;
    }

    /**
     * Applies {@code received} unless it is older than the current view.
     *
     * @param requestedNanos the start time of the request or watch that delivered the view
     * @return false if the view is stale
     */
    boolean apply(ServiceView received, long requestedNanos, long nowNanos) {
        ServiceView current = view;
        if (fromDisk) {
            fromDisk = false;
            lost.responded(nowNanos);
            lost.updateFromDisk(current, received, nowNanos);
            view = received;
            return true;
        }
        if (current != null && !received.supersedes(current)) {
            return isCurrent(received) && confirmedBy(received, nowNanos);
        }
        if (current != null && !Objects.equals(received.incarnation(), current.incarnation())) {
            if (received.incarnation() != null
                    && received.incarnation().equals(previousIncarnation)
                    && requestedNanos - replacedNanos <= 0) {
                return false;
            }
            previousIncarnation = current.incarnation();
            replacedNanos = nowNanos;
        }
        lost.responded(nowNanos);
        lost.update(current, received, nowNanos);
        view = received;
        return true;
    }

    /** Returns whether {@code other} has the same revision and incarnation as the current view. */
    boolean isCurrent(@Nullable ServiceView other) {
        ServiceView current = view;
        return current != null && other != null && !other.supersedes(current) && !current.supersedes(other);
    }

    /**
     * Handles a view with the same revision as the current view. The new view is stored if it has a validator, so that
     * the next fetch can be a conditional request.
     */
    private boolean confirmedBy(ServiceView same, long nowNanos) {
        lost.responded(nowNanos);
        if (same.validator() != null) {
            view = same;
        }
        return true;
    }

    /** Returns the current view, or null if no view has come from the registry yet. */
    @Nullable
    ServiceView fromRegistry() {
        return fromDisk ? null : view;
    }

    /** Returns the revision of the current view, or 0 if there is no view. */
    long revision() {
        ServiceView current = view;
        return current == null ? 0 : current.revision();
    }

    /** Returns the listed instances plus the retained instances. */
    List<ServiceInstance> served() {
        ServiceView current = view;
        return current == null ? List.of() : lost.served(current);
    }

    /** Returns whether the registry reports the lease of {@code instance} as overdue. */
    boolean isSuspect(ServiceInstance instance) {
        return view != null && view.suspects().contains(instance.id());
    }

    /** Returns whether {@code instance}, which is no longer listed, was removed on purpose. */
    boolean hasLeft(ServiceInstance instance) {
        return view != null && LostInstances.isRemoved(instance, view);
    }

    List<RefusedEntry> refused() {
        ServiceView current = view;
        return current == null ? List.of() : current.refused();
    }
}
