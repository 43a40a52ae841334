package io.rollcall.internal.registry.list;

import io.rollcall.model.InvalidEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.support.InvalidEntries;
import io.rollcall.registry.support.InvalidEntries.Entries;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * One version of a manually maintained service list. Unchanged services keep their views from the previous version.
 * This class is immutable.
 *
 * @param revision the number of versions that have been read so far
 * @param services the sorted service names
 */
record ServiceList(long revision, List<String> services, Map<String, ServiceView> views) {
    /** The empty list that precedes the first version. */
    static final ServiceList EMPTY = new ServiceList(0, List.of(), Map.of());

    /**
     * Parses the next version of the list. Invalid entries are skipped.
     *
     * @param document an object whose key {@code services} maps each service name to its instances
     */
    ServiceList parseNextVersion(JsonNode document, InvalidEntries invalidEntries) {
        JsonNode json = document.path("services");
        List<String> names = invalidEntries.readServiceNames(json.propertyNames());
        Map<String, ServiceView> newViews = new HashMap<>();
        for (String service : names) {
            newViews.put(service, parseView(service, json.path(service), invalidEntries));
        }
        // Other keys may hold anchors, so they are a mistake only if somebody looks them up as a service.
        for (String key : document.propertyNames()) {
            InvalidEntry entry = new InvalidEntry(key, "(outside of services; expected: indented below that key)");
            newViews.computeIfAbsent(key, service -> updateView(view(service), List.of(), List.of(entry)));
        }
        for (String previousService : views.keySet()) {
            newViews.computeIfAbsent(previousService, service -> updateView(view(service), List.of(), List.of()));
        }
        return new ServiceList(revision + 1, names, newViews);
    }

    private ServiceView parseView(String service, JsonNode json, InvalidEntries invalidEntries) {
        Set<String> ids = new HashSet<>();
        // A single entry does not have to be wrapped in an array.
        Iterable<JsonNode> entries = json.isArray() ? json : List.of(json);
        Entries<ServiceInstance> parsedEntries = invalidEntries.read(
                service,
                entries,
                entry -> {
                    ServiceInstance instance = InstanceParser.read(service, entry);
                    if (!ids.add(instance.id())) {
                        throw new IllegalArgumentException(
                                "instanceId: " + instance.id() + " is listed twice (expected: once)");
                    }
                    return instance;
                },
                JsonNode::toString);
        return updateView(view(service), parsedEntries.valid(), parsedEntries.invalid());
    }

    private ServiceView updateView(
            ServiceView previousView, List<ServiceInstance> instances, List<InvalidEntry> invalidEntries) {
        if (previousView.instances().equals(instances)
                && previousView.invalidEntries().equals(invalidEntries)) {
            return previousView;
        }
        // A person maintains this list, so report each missing instance as deregistered. Rollcall then does not treat
        // the instance as lost.
        Map<String, Departure> departures = new HashMap<>();
        previousView.instances().forEach(instance -> departures.put(instance.id(), Departure.DEREGISTERED));
        instances.forEach(instance -> departures.remove(instance.id()));
        return ServiceView.builder(previousView.service())
                .revision(revision + 1)
                .instances(instances)
                .departures(departures)
                .invalidEntries(invalidEntries)
                .build();
    }

    ServiceView view(String service) {
        ServiceView view = views.get(service);
        return view != null ? view : ServiceView.builder(service).build();
    }
}
