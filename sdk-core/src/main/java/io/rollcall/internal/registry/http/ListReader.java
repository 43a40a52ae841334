package io.rollcall.internal.registry.http;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.json.InstanceJson;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.support.InvalidEntries;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Parses consecutive instance lists. An unchanged instance is returned as the same object as before, so consumers can
 * detect changes cheaply.
 *
 * <p>This class is not thread-safe.
 */
final class ListReader {
    private static final Map<String, Departure> DEPARTURES = Map.of(
            "deregistered", Departure.DEREGISTERED,
            "drained", Departure.DRAINED,
            "expired", Departure.EXPIRED,
            "ended", Departure.DEREGISTERED);

    /**
     * The maximum number of services whose last instance list is remembered. Without a limit, a registry could fill the
     * memory by sending lists for services that Rollcall never requested.
     */
    private static final int MAX_REMEMBERED_LISTS = SnapshotStreams.SERVICES_PER_STREAM;

    private final InvalidEntries invalidEntries;
    /** The last list of each service, with all later changes applied. */
    private final Map<String, ServiceView> known = new HashMap<>();

    ListReader(InvalidEntries invalidEntries) {
        this.invalidEntries = invalidEntries;
    }

    /** Parses a full instance list of any service. */
    ServiceView read(byte[] json, @Nullable String validator) throws UnreadableException {
        JsonNode list = Json.object(json);
        String service = list.path("serviceName").stringValue("");
        JsonNode revision = list.path("revision");
        JsonNode entries = list.path("instances");
        if (service.isEmpty() || !revision.isIntegralNumber() || !revision.canConvertToLong() || !entries.isArray()) {
            throw new UnreadableException("the list has no serviceName, no revision or no array \"instances\"");
        }
        String incarnation = list.path("incarnation").stringValue(null);
        InvalidEntries.Entries<ServiceInstance> read =
                invalidEntries.read(service, entries, entry -> InstanceJson.read(service, entry), ListChanges::id);
        Map<String, ServiceInstance> instances = instances(read.legal(), known.get(service));
        ServiceView view = ServiceView.builder(service)
                .incarnation(incarnation)
                .revision(revision.longValue())
                .instances(List.copyOf(instances.values()))
                .departures(departures(list.path("departures")))
                .suspects(suspects(entries, instances.keySet()))
                .validator(validator == null ? validator(incarnation, revision.longValue()) : validator)
                .invalidEntries(read.invalid())
                .build();
        if (known.size() < MAX_REMEMBERED_LISTS || known.containsKey(service)) {
            known.put(service, view);
        }
        return view;
    }

    /** Applies an incremental update. Returns null if the update is not based on the last known revision. */
    @Nullable
    ServiceView change(byte[] json) throws UnreadableException {
        JsonNode changes = Json.object(json);
        String service = changes.path("serviceName").stringValue("");
        ServiceView last = known.get(service);
        if (last == null || changes.path("since").longValue(-1) != last.revision()) {
            return null;
        }
        ServiceView view = new ListChanges(last).apply(changes, invalidEntries);
        known.put(service, view);
        return view;
    }

    /**
     * Computes the ETag of a pushed instance list, so that the next fetch can be a conditional request. If the registry
     * uses another ETag format, the next fetch simply returns the full list.
     */
    static @Nullable String validator(@Nullable String incarnation, long revision) {
        return incarnation == null ? null : "\"" + incarnation + "-" + revision + "\"";
    }

    /**
     * Returns the instances by id, keeping the newest generation of each id. Unchanged instances are reused from
     * {@code before}.
     */
    private static Map<String, ServiceInstance> instances(List<ServiceInstance> read, @Nullable ServiceView before) {
        Map<String, ServiceInstance> old = before == null
                ? Map.of()
                : before.instances().stream().collect(Collectors.toMap(ServiceInstance::id, Function.identity()));
        Map<String, ServiceInstance> instances = new LinkedHashMap<>();
        for (ServiceInstance instance : read) {
            ServiceInstance last = old.get(instance.id());
            instances.merge(
                    instance.id(),
                    instance.equals(last) ? last : instance,
                    (one, other) -> other.generation() > one.generation() ? other : one);
        }
        return instances;
    }

    /** Returns the ids of the instances whose leases the registry reports as overdue. */
    private static Set<String> suspects(JsonNode entries, Set<String> instances) {
        Set<String> suspects = new HashSet<>();
        for (JsonNode entry : entries) {
            if (entry.path("suspect").booleanValue(false) && instances.contains(ListChanges.id(entry))) {
                suspects.add(ListChanges.id(entry));
            }
        }
        return suspects;
    }

    /** Returns the removal reason of each instance, skipping reasons that this version does not recognize. */
    static Map<String, Departure> departures(JsonNode entries) {
        Map<String, Departure> departures = new HashMap<>();
        for (JsonNode entry : entries) {
            Departure departure = DEPARTURES.get(entry.path("reason").stringValue(""));
            String id = ListChanges.id(entry);
            if (departure != null && !id.isEmpty()) {
                departures.put(id, departure);
            }
        }
        return departures;
    }
}
