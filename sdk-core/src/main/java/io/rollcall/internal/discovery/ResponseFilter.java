package io.rollcall.internal.discovery;

import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.registry.ServiceView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Discards outdated responses of a registry, and holds the newest accepted view (instance list).
 *
 * <p>A registry changes its <em>incarnation</em> id whenever it loses its data, for example in a restart. Two revision
 * numbers can be compared only if they have the same incarnation id. A delayed response from before the restart may
 * arrive after a response from the restarted registry. This class discards a view with the previous incarnation id if
 * its request or watch started before Rollcall saw the new id.
 *
 * <p>This class is not thread-safe.
 */
final class ResponseFilter {
    /** How a response relates to the current view. */
    enum Verdict {
        NEWER,
        SAME,
        OUTDATED
    }

    private @Nullable ServiceView currentView;
    private @Nullable ServiceView unrestrictedView;
    /** The last view that a watch delivered, even if it was discarded. */
    private @Nullable ServiceView lastPushedView;

    private @Nullable String previousIncarnation;
    private long incarnationChangeNanos;

    /** Returns the current view, or null if the registry has not sent a view yet. */
    @Nullable
    ServiceView currentView() {
        return currentView;
    }

    /** Returns the current view as the backend returned it. Backends detect changes by comparing with this view. */
    @Nullable
    ServiceView unrestrictedView() {
        return unrestrictedView;
    }

    /**
     * Makes {@code view} the current view, unless it is outdated.
     *
     * @param view the result of {@link ServiceUpdater#restrictView} for {@code receivedView}
     * @param requestStartNanos the start time of the request or watch that delivered the view
     */
    Verdict offerView(
            ServiceView receivedView, ServiceView view, Source source, long requestStartNanos, long nowNanos) {
        if (source == Source.PUSH) {
            lastPushedView = view;
        }
        if (isRepetition(view, currentView)) {
            if (view.validator() != null) {
                currentView = view; // With a validator, such as an ETag, the next fetch can be conditional.
                unrestrictedView = receivedView;
            }
            return Verdict.SAME;
        }
        if (currentView != null && !view.supersedes(currentView) && view.revision() < currentView.revision()) {
            return Verdict.OUTDATED;
        }
        if (currentView != null && !Objects.equals(view.incarnation(), currentView.incarnation())) {
            boolean isPrevious = previousIncarnation != null && previousIncarnation.equals(view.incarnation());
            if (isPrevious && requestStartNanos - incarnationChangeNanos <= 0) {
                return Verdict.OUTDATED;
            }
            previousIncarnation = currentView.incarnation();
            incarnationChangeNanos = nowNanos;
        }
        currentView = view;
        unrestrictedView = receivedView;
        return Verdict.NEWER;
    }

    /** Returns whether {@code receivedView}, which has not been restricted, repeats the current view. */
    boolean isCurrent(ServiceView receivedView) {
        return isRepetition(receivedView, unrestrictedView);
    }

    /**
     * Returns whether {@code view} repeats {@code cachedView}. An equal revision is not enough, because a registry that
     * restarts empty can reach its former revision with other instances. An empty list is no evidence of that, because
     * Consul sends one with the same index if the token has lost its permission.
     */
    private static boolean isRepetition(ServiceView view, @Nullable ServiceView cachedView) {
        boolean hasSameRevision = cachedView != null && !view.supersedes(cachedView) && !cachedView.supersedes(view);
        return hasSameRevision && (view.instances().isEmpty() || !view.differsFrom(cachedView));
    }

    /** Returns whether the watch last delivered the current view. A watch cannot confirm any other view. */
    boolean agreesWithWatch() {
        return lastPushedView != null
                && (isRepetition(lastPushedView, currentView) || !lastPushedView.differsFrom(currentView));
    }
}
