package io.rollcall.consul;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the Consul service definition for an instance.
 *
 * <p>The lease is a Consul TTL check. Heartbeats keep the lease check passing, regardless of the instance status. If
 * the lease check stays critical for one minute or one TTL, whichever is longer, Consul removes the instance. An
 * instance that accepts no traffic also gets a status check, which is always critical. The status check hides the
 * instance from plain Consul clients, but does not make Consul remove the instance.
 */
final class ServiceDefinition {
    static final String STATUS = MetaKey.INTERNAL_PREFIX + "status";
    static final String GENERATION = MetaKey.INTERNAL_PREFIX + "generation";
    static final String REGISTERED_AT = MetaKey.INTERNAL_PREFIX + "registered-at";

    private static final String LEASE_CHECK_PREFIX = "rollcall-lease:";
    private static final String STATUS_CHECK_PREFIX = "rollcall-status:";
    /** The minimum value that Consul allows for {@code DeregisterCriticalServiceAfter}. */
    private static final Duration MIN_REMOVAL_DELAY = Duration.ofMinutes(1);

    private static final String INFINITE_TTL = "87600h";
    private static final List<String> TAGGED_KEYS = List.of(Metadata.VERSION, Metadata.ENV, Metadata.ZONE);

    private ServiceDefinition() {}

    /**
     * Returns the Consul service id for an instance. The id includes the service name, because all services at one
     * agent share one id namespace.
     */
    static String id(String service, String instance) {
        return service + ":" + instance;
    }

    static String leaseCheck(String consulId) {
        return LEASE_CHECK_PREFIX + consulId;
    }

    static String statusCheck(String consulId) {
        return STATUS_CHECK_PREFIX + consulId;
    }

    /**
     * Returns whether the instance accepts traffic. Only an instance that accepts no traffic gets the critical status
     * check.
     */
    static boolean acceptsTraffic(ServiceInstance instance) {
        return instance.status() == InstanceStatus.UP && instance.weight() != 0;
    }

    static ObjectNode of(ServiceInstance instance, List<String> tags, Duration ttl) {
        ObjectNode json = Json.newObject()
                .put("ID", id(instance.service(), instance.id()))
                .put("Name", instance.service())
                .put("Address", instance.host())
                .put("Port", instance.port());
        ArrayNode tagArray = json.putArray("Tags");
        tags(instance, tags).forEach(tagArray::add);
        ObjectNode meta = json.putObject("Meta")
                .put(STATUS, instance.status().name())
                .put(GENERATION, Long.toString(instance.generation()))
                .put(REGISTERED_AT, Long.toString(instance.registeredAt()));
        if (instance.secure()) {
            meta.put(MetaKey.SECURE, "true");
        }
        MetaKey.encode(instance.metadata()).forEach(meta::put);
        if (instance.metadata(Metadata.WEIGHT) != null) {
            // Consul rejects a weight of 0. An instance with weight 0 gets a critical status check instead.
            int weight = Math.max(1, instance.weight());
            json.putObject("Weights").put("Passing", weight).put("Warning", weight);
        }
        addChecks(json.putArray("Checks"), instance, ttl);
        return json;
    }

    private static Stream<String> tags(ServiceInstance instance, List<String> tags) {
        Stream<String> metadataTags = TAGGED_KEYS.stream()
                .filter(key -> instance.metadata(key) != null)
                .map(key -> key + "=" + instance.metadata(key));
        return Stream.concat(tags.stream(), metadataTags).distinct();
    }

    private static void addChecks(ArrayNode checks, ServiceInstance instance, Duration ttl) {
        String id = id(instance.service(), instance.id());
        Duration removalDelay = ttl.compareTo(MIN_REMOVAL_DELAY) < 0 ? MIN_REMOVAL_DELAY : ttl;
        checks.addObject()
                .put("CheckID", leaseCheck(id))
                .put("Name", "Lease of " + instance.id())
                .put("TTL", ttl.toMillis() + "ms")
                .put("Status", "passing")
                .put("DeregisterCriticalServiceAfter", removalDelay.toSeconds() + "s");
        if (!acceptsTraffic(instance)) {
            String reason = instance.status() == InstanceStatus.UP
                    ? "weight 0"
                    : instance.status().name();
            checks.addObject()
                    .put("CheckID", statusCheck(id))
                    .put("Name", "Status of " + instance.id())
                    .put("Notes", "The instance accepts no traffic: " + reason)
                    .put("TTL", INFINITE_TTL)
                    .put("Status", "critical");
        }
    }
}
