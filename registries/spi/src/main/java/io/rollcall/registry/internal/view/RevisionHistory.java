package io.rollcall.registry.internal.view;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.view.Incarnations.HighestIndex;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The history of a registry that has one revision for all services and never returns stale data, such as etcd. If a
 * response has a lower revision than was known before its request, the registry has lost its data. A response that is
 * merely late is therefore no data loss.
 *
 * <p>This class is thread-safe.
 */
public final class RevisionHistory {
    private static final String ALL_SERVICES = "";

    private final Incarnations incarnations = new Incarnations();
    private final InferredDepartures departures = new InferredDepartures(/* seesDrains= */ true);

    /** Returns the history that all endpoints of the backend's registry share. */
    public static RevisionHistory of(BackendContext context) {
        return context.scope().get(RevisionHistory.class, RevisionHistory::new);
    }

    /** The response to a read, and the {@linkplain ServiceView#incarnation() incarnation} that it belongs to. */
    public record Read<T>(T response, String incarnation) {}

    /**
     * Runs a read, and checks its response for a data loss.
     *
     * @param knownView the caller's last view, or null
     * @param revision returns the revision of a response
     */
    public <T> Read<T> read(@Nullable ServiceView knownView, Supplier<T> request, ToLongFunction<T> revision) {
        HighestIndex baseline = incarnations.of(ALL_SERVICES, knownView);
        T response = request.get();
        String incarnation = incarnations.incarnation(
                ALL_SERVICES, revision.applyAsLong(response), baseline, /* consistent= */ true);
        return new Read<>(response, Objects.requireNonNull(incarnation));
    }

    /**
     * Records a view, and returns a copy with the inferred departure reasons. A view that is built from watch events
     * must have the incarnation of the read that started the watch.
     *
     * @param previousView the previous view, or null to use the latest view
     */
    public ServiceView recordView(ServiceView view, @Nullable ServiceView previousView) {
        incarnations.of(ALL_SERVICES, view);
        return departures.complete(view, previousView);
    }

    /** Returns whether a data loss was detected after {@code view} was read. */
    public boolean isOutdated(ServiceView view) {
        return !incarnations.of(ALL_SERVICES).id().equals(view.incarnation());
    }
}
