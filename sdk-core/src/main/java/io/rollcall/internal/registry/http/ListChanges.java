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

    private final ServiceView previousView;
    private final List<ServiceInstance> instances;
    private final Set<String> suspects;
    private final Map<String, Departure> departures;
    private final List<InvalidEntry> rejectedEntries;

    ListChanges(ServiceView previousView) {
        this.previousView = previousView;
        this.instances = new ArrayList<>(previousView.instances());
        this.instances.sort(BY_ID); // Sort defensively. A conforming registry has already sorted the list.
        this.suspects = new HashSet<>(previousView.suspects());
        this.departures =
                new HashMap<>(previousView.departures().size() < MAX_DEPARTURES ? previousView.departures() : Map.of());
        this.rejectedEntries = new ArrayList<>(previousView.invalidEntries());
    }

    /** Returns the view that results from applying the changes in {@code json}. */
    ServiceView apply(JsonNode json, InvalidEntries invalidEntries) throws UnreadableException {
        JsonNode changedEntries = json.path("changed");
        JsonNode removedEntries = json.path("removed");
        if (!changedEntries.isArray()
                || !removedEntries.isArray()
                || !json.path("revision").canConvertToLong()) {
            throw new UnreadableException("changes have no revision, or no arrays \"changed\" and \"removed\"");
        }
        changedEntries.forEach(entry -> clearState(idOf(entry)));
        var parsedEntries = invalidEntries.read(
                previousView.service(),
                changedEntries,
                entry -> InstanceJson.read(previousView.service(), entry),
                ListChanges::idOf);
        parsedEntries.valid().forEach(this::putInstance);
        rejectedEntries.addAll(parsedEntries.invalid());
        // If an update makes an entry invalid, remove the instance. Its previous valid version is out of date and must
        // not be used.
        parsedEntries.invalid().forEach(entry -> removeInstance(entry.id()));
        for (JsonNode entry : changedEntries) {
            if (entry.path("suspect").booleanValue(false)) {
                suspects.add(idOf(entry));
            }
        }
        for (JsonNode entry : removedEntries) {
            clearState(idOf(entry));
            removeInstance(idOf(entry));
        }
        departures.putAll(ListReader.readDepartures(removedEntries));
        long revision = json.path("revision").longValue();
        return previousView.toBuilder()
                .revision(revision)
                .validator(ListReader.validator(previousView.incarnation(), revision))
                .instances(instances)
                .suspects(suspects)
                .departures(departures)
                .invalidEntries(rejectedEntries)
                .build();
    }

    static String idOf(JsonNode entry) {
        return entry.path("instanceId").stringValue("");
    }

    private void clearState(String id) {
        suspects.remove(id);
        departures.remove(id);
        rejectedEntries.removeIf(entry -> entry.id().equals(id));
    }

    private void putInstance(ServiceInstance instance) {
        int index = Collections.binarySearch(instances, instance, BY_ID);
        if (index < 0) {
            instances.add(-index - 1, instance);
        } else {
            instances.set(index, instance);
        }
    }

    private void removeInstance(String id) {
        instances.removeIf(instance -> instance.id().equals(id));
    }
}
