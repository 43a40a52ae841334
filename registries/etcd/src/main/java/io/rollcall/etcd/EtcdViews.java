package io.rollcall.etcd;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.view.Incarnations;
import io.rollcall.registry.internal.view.InferredDepartures;
import io.rollcall.registry.support.RefusedEntries;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Converts the entries of a service to views. Threadsafe. */
final class EtcdViews {
    private final Keys keys;
    private final RefusedEntries refusedEntries;
    private final Incarnations incarnations = new Incarnations();
    private final InferredDepartures departures = new InferredDepartures();

    /** @param refused receives the number of illegal entries of each list that has some */
    EtcdViews(Keys keys, String endpoint, ObjIntConsumer<String> refused) {
        this.keys = keys;
        this.refusedEntries = new RefusedEntries(endpoint, refused);
    }

    /**
     * The view of {@code entries}.
     *
     * @param before the view that it follows, or null for the latest one
     * @param revision up to which the entries are complete
     */
    ServiceView view(String service, Collection<KeyValue> entries, long revision, @Nullable ServiceView before) {
        Incarnations.Mark mark = incarnations.of(service, before);
        // Reads are linearizable, so a revision that fell did fall.
        String incarnation = Objects.requireNonNull(incarnations.incarnation(service, revision, mark, true));
        RefusedEntries.Entries<ServiceInstance> read = refusedEntries.read(
                service, entries, entry -> entry.instance(service, keys), entry -> keys.idOf(entry.key()));
        ServiceView view = ServiceView.builder(service)
                .incarnation(incarnation)
                .revision(revision)
                .instances(read.legal())
                .validator(validator(entries))
                .refused(read.refused())
                .build();
        return departures.complete(view, before);
    }

    /** Equal for equal entries: each change raises the greatest revision, or lowers the number. */
    static String validator(Collection<KeyValue> entries) {
        long newest = entries.stream().mapToLong(KeyValue::revision).max().orElse(0);
        return entries.size() + "@" + newest;
    }

    /** Returns whether no entry was written or removed, according to the {@code changes} after the view's revision. */
    static boolean isCurrent(ServiceView view, Ranges.Entries changes) {
        String validator = view.validator();
        return changes.revision() >= view.revision()
                && changes.entries().isEmpty()
                && validator != null
                && validator.startsWith(changes.count() + "@");
    }

    /** The names of the services that have {@code entries}, sorted. */
    List<String> services(Iterable<JsonNode> entries) {
        Set<String> names = new HashSet<>();
        entries.forEach(entry -> names.add(keys.serviceOf(new KeyValue(entry).key())));
        return refusedEntries.legalNames(names);
    }
}
