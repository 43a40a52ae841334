package io.rollcall.etcd;

import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A key range that is covered by one watch request. This class is not thread-safe.
 *
 * @param services the watched services in the range, at least one
 */
record WatchedRange(Keys keys, List<WatchedEntries> services) {
    /** Returns the lowest revision among the services in this range. */
    long revision() {
        return services.stream()
                .mapToLong(service -> service.query().baseRevision())
                .min()
                .orElseThrow();
    }

    /** Returns a request to watch this range, starting at the next revision. */
    ObjectNode request(int watchId) {
        ObjectNode json = Json.newObject();
        json.set(
                "create_request",
                keys.rangeOf(services.stream().map(WatchedEntries::name).toList())
                        .put("start_revision", Long.toString(revision() + 1))
                        .put("watch_id", Integer.toString(watchId)));
        return json;
    }

    /** Applies events, which must be in revision order, and returns the views of the services that changed. */
    List<ServiceView> apply(JsonNode events) {
        Map<String, List<JsonNode>> byService = new HashMap<>();
        long maxRevision = 0;
        for (JsonNode event : events) {
            KeyValue entry = new KeyValue(event.path("kv"));
            maxRevision = Math.max(maxRevision, entry.revision());
            byService
                    .computeIfAbsent(keys.serviceOf(entry.key()), name -> new ArrayList<>())
                    .add(event);
        }
        List<ServiceView> changedViews = new ArrayList<>();
        for (WatchedEntries service : services) {
            ServiceView view = service.apply(byService.getOrDefault(service.name(), List.of()), maxRevision);
            if (view != null) {
                changedViews.add(view);
            }
        }
        return changedViews;
    }
}
