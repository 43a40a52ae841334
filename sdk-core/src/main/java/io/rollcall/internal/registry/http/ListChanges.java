package io.rollcall.internal.registry.http;

import io.rollcall.model.InvalidEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.json.InstanceJson;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.support.InvalidEntries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Applies an incremental update to the last instance list of a service. Unchanged instances keep their object identity.
 * Lists are sorted by id, as the protocol requires. This class is not thread-safe.
 */
final class ListChanges {
    /**
     * Limits how many removed instances are remembered together with the reason for their removal. A full instance list
     * reports at most 32 removed instances, but each incremental update can add more.
     */
    private static final int MAX_DEPARTURES = 512;

    private static final Comparator<ServiceInstance> BY_ID = Comparator.comparing(ServiceInstance::id);

    private final ServiceView before;
    private final List<ServiceInstance> instances;
    private final Set<String> suspects;
    private final Map<String, Departure> departures;
    private final List<InvalidEntry> invalid;

    ListChanges(ServiceView before) {
        this.before = before;
        this.instances = new ArrayList<>(before.instances());
        this.instances.sort(BY_ID); // Sort defensively. A conforming registry has already sorted the list.
        this.suspects = new HashSet<>(before.suspects());
        this.departures = new HashMap<>(before.departures().size() < MAX_DEPARTURES ? before.departures() : Map.of());
        this.invalid = new ArrayList<>(before.invalidEntries());
    }

    /** Returns the view that results from applying the changes in {@code json}. */
    ServiceView apply(JsonNode json, InvalidEntries invalidEntries) throws UnreadableException {
        JsonNode changed = json.path("changed");
        JsonNode removed = json.path("removed");
        if (!changed.isArray() || !removed.isArray() || !json.path("revision").canConvertToLong()) {
            throw new UnreadableException("changes have no revision, or no arrays \"changed\" and \"removed\"");
        }
        changed.forEach(entry -> forget(id(entry)));
        var read = invalidEntries.read(
                before.service(), changed, entry -> InstanceJson.read(before.service(), entry), ListChanges::id);
        read.legal().forEach(this::put);
        invalid.addAll(read.invalid());
        // If an update makes an entry invalid, remove the instance. Its previous valid version is out of date and must
        // not be used.
        read.invalid().forEach(entry -> remove(entry.id()));
        for (JsonNode entry : changed) {
            if (entry.path("suspect").booleanValue(false)) {
                suspects.add(id(entry));
            }
        }
        for (JsonNode entry : removed) {
            forget(id(entry));
            remove(id(entry));
        }
        departures.putAll(ListReader.departures(removed));
        long revision = json.path("revision").longValue();
        return before.toBuilder()
                .revision(revision)
                .validator(ListReader.validator(before.incarnation(), revision))
                .instances(instances)
                .suspects(suspects)
                .departures(departures)
                .invalidEntries(invalid)
                .build();
    }

    static String id(JsonNode entry) {
        return entry.path("instanceId").stringValue("");
    }

    private void forget(String id) {
        suspects.remove(id);
        departures.remove(id);
        invalid.removeIf(entry -> entry.id().equals(id));
    }

    private void put(ServiceInstance instance) {
        int index = Collections.binarySearch(instances, instance, BY_ID);
        if (index < 0) {
            instances.add(-index - 1, instance);
        } else {
            instances.set(index, instance);
        }
    }

    private void remove(String id) {
        instances.removeIf(instance -> instance.id().equals(id));
    }
}
