package io.rollcall.internal.discovery;

import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.registry.ServiceView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a response of a registry counts, and holds the newest view (instance list) that did.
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

    private @Nullable ServiceView current;
    /** The last view that a watch delivered, even if it was discarded. */
    private @Nullable ServiceView pushed;

    private @Nullable String previousIncarnation;
    private long replacedNanos;

    /** Returns the current view, or null if the registry has not sent a view yet. */
    @Nullable
    ServiceView current() {
        return current;
    }

    /**
     * Makes {@code received} the current view, unless it is outdated.
     *
     * @param requestedNanos the start time of the request or watch that delivered the view
     */
    Verdict offerView(ServiceView received, Source source, long requestedNanos, long nowNanos) {
        if (source == Source.PUSH) {
            pushed = received;
        }
        if (isCurrent(received)) {
            if (received.validator() != null) {
                current = received; // With a validator, such as an ETag, the next fetch can be conditional.
            }
            return Verdict.SAME;
        }
        if (current != null && !received.supersedes(current) && received.revision() < current.revision()) {
            return Verdict.OUTDATED;
        }
        if (current != null && !Objects.equals(received.incarnation(), current.incarnation())) {
            boolean isPrevious = previousIncarnation != null && previousIncarnation.equals(received.incarnation());
            if (isPrevious && requestedNanos - replacedNanos <= 0) {
                return Verdict.OUTDATED;
            }
            previousIncarnation = current.incarnation();
            replacedNanos = nowNanos;
        }
        current = received;
        return Verdict.NEWER;
    }

    /**
     * Returns whether {@code view} repeats the current view. An equal revision is not enough, because a registry that
     * restarts empty can reach its former revision with other instances. An empty list is no evidence of that, because
     * Consul sends one with the same index if the token has lost its permission.
     */
    boolean isCurrent(ServiceView view) {
        boolean hasSameRevision = current != null && !view.supersedes(current) && !current.supersedes(view);
        return hasSameRevision && (view.instances().isEmpty() || !view.differsFrom(current));
    }

    /** Returns whether the watch last delivered the current view. A watch cannot confirm any other view. */
    boolean agreesWithWatch() {
        return pushed != null && (isCurrent(pushed) || !pushed.differsFrom(current));
    }
}
