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
    static final ServiceList NOTHING = new ServiceList(0, List.of(), Map.of());

    /**
     * Parses the next version of the list. Invalid entries are skipped.
     *
     * @param written an object that maps each service name to its instances
     */
    ServiceList next(JsonNode written, InvalidEntries invalidEntries) {
        List<String> names = invalidEntries.legalNames(written.propertyNames());
        Map<String, ServiceView> next = new HashMap<>();
        for (String service : names) {
            next.put(service, next(service, written.path(service), invalidEntries));
        }
        for (String gone : views.keySet()) {
            next.computeIfAbsent(gone, service -> after(view(service), List.of(), List.of()));
        }
        return new ServiceList(revision + 1, names, next);
    }

    private ServiceView next(String service, JsonNode written, InvalidEntries invalidEntries) {
        Set<String> ids = new HashSet<>();
        // A single entry does not have to be wrapped in an array.
        Iterable<JsonNode> entries = written.isArray() ? written : List.of(written);
        Entries<ServiceInstance> read = invalidEntries.read(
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
        return after(view(service), read.legal(), read.invalid());
    }

    private ServiceView after(ServiceView before, List<ServiceInstance> instances, List<InvalidEntry> invalidEntries) {
        if (before.instances().equals(instances) && before.invalidEntries().equals(invalidEntries)) {
            return before;
        }
        // A person maintains this list, so report each missing instance as deregistered. Rollcall then does not treat
        // the instance as lost.
        Map<String, Departure> departures = new HashMap<>();
        before.instances().forEach(instance -> departures.put(instance.id(), Departure.DEREGISTERED));
        instances.forEach(instance -> departures.remove(instance.id()));
        return ServiceView.builder(before.service())
                .revision(revision + 1)
                .instances(instances)
                .departures(departures)
                .invalidEntries(invalidEntries)
                .build();
    }

    ServiceView view(String service) {
        ServiceView known = views.get(service);
        return known != null ? known : ServiceView.builder(service).build();
    }
}
