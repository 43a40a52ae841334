package io.rollcall.mock.internal.dialect.consul;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.internal.dialect.DialectFields;
import io.rollcall.mock.internal.dialect.DialectJson;
import io.rollcall.mock.internal.store.LeaseTerms;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A view of an instance as a Consul service with health checks. Immutable.
 *
 * @param isOverdue whether the lease has expired and the instance is in its grace period
 * @param index the Consul index of the service's last change
 */
record ConsulInstance(RegisteredInstance registered, boolean isOverdue, long index) {
    static final DialectFields FIELDS = new DialectFields("consul.");
    static final String ID = "id";
    static final String TAGS = "tags";
    static final String WEIGHTS = "weights";
    private static final String CHECK_PREFIX = "check.";
    /** The Rollcall weight that corresponds to a Consul weight of 1. */
    static final int WEIGHT_SCALE = 100;

    String name() {
        return registered.serviceName();
    }

    /** Returns the Consul service ID, or the instance ID if the instance registered through another protocol. */
    String id() {
        return FIELDS.get(registered, ID, registered.id());
    }

    List<String> tags() {
        List<String> tags = new ArrayList<>();
        String text = FIELDS.get(registered, TAGS, "");
        if (!text.isEmpty()) {
            DialectJson.parse(text.getBytes(StandardCharsets.UTF_8))
                    .ifPresent(array -> array.forEach(tag -> tags.add(tag.asString(""))));
        }
        return tags;
    }

    /**
     * Returns the registered checks. If the instance did not register through the Consul API, this method returns one
     * synthetic check that reflects the instance's status.
     */
    List<Check> checks() {
        if (isForeign(registered)) {
            return List.of(statusCheck());
        }
        List<Check> checks = storedChecks(registered);
        Optional<Check> leaseCheck = findLeaseCheck(checks);
        return checks.stream()
                .map(check -> isOverdue && leaseCheck.isPresent() && check.equals(leaseCheck.get())
                        ? check.withStatus(Check.CRITICAL, "TTL expired")
                        : check)
                .toList();
    }

    private Check statusCheck() {
        if (registered.status() == RegisteredStatus.DRAINING) {
            return Check.maintenance(id(), "Its status is DRAINING");
        }
        boolean passes = registered.status() == RegisteredStatus.UP && !isOverdue;
        return new Check(
                "service:" + id(),
                "Service '" + name() + "' check",
                passes ? Check.PASSING : Check.CRITICAL,
                "",
                isOverdue ? "TTL expired" : registered.status().name(),
                Check.TTL,
                1,
                0);
    }

    /** Returns whether the instance registered through a protocol other than Consul's. */
    private static boolean isForeign(RegisteredInstance instance) {
        return !instance.metadata().containsKey(FIELDS.key(ID));
    }

    static List<Check> storedChecks(RegisteredInstance instance) {
        List<Check> checks = new ArrayList<>();
        new TreeMap<>(instance.metadata()).forEach((key, value) -> {
            Check check = key.startsWith(FIELDS.key(CHECK_PREFIX)) ? Check.parse(value) : null;
            if (check != null) {
                checks.add(check);
            }
        });
        return checks;
    }

    /**
     * Returns the check with the shortest TTL. Each update of the returned check counts as a heartbeat of the instance.
     */
    private static Optional<Check> findLeaseCheck(List<Check> checks) {
        return checks.stream().filter(Check::isTtl).min(Comparator.comparingLong(Check::ttlMillis));
    }

    /**
     * Returns whether the instance has the given check. A quick substring test rules out most instances before their
     * checks are parsed.
     */
    boolean hasCheck(String checkId) {
        boolean mayHave = isForeign(registered)
                || checkId.indexOf('"') >= 0
                || checkId.indexOf('\\') >= 0
                || registered.metadata().values().stream().anyMatch(text -> text.contains(checkId));
        return mayHave && checks().stream().anyMatch(check -> check.id().equals(checkId));
    }

    /** Returns whether an update to the check acts as the instance's heartbeat. */
    boolean isLeaseCheck(Check check) {
        return isForeign(registered)
                || findLeaseCheck(storedChecks(registered))
                        .filter(leaseCheck -> leaseCheck.id().equals(check.id()))
                        .isPresent();
    }

    /** Replaces the checks in the metadata, and derives the lease duration from the new checks. */
    static void putChecks(Map<String, String> metadata, List<Check> checks) {
        metadata.keySet().removeIf(key -> key.startsWith(FIELDS.key(CHECK_PREFIX)));
        for (int i = 0; i < checks.size(); i++) {
            metadata.put(FIELDS.key(CHECK_PREFIX + i), checks.get(i).serialize());
        }
        metadata.remove(LeaseTerms.GRACE_KEY);
        Optional<Check> leaseCheck = findLeaseCheck(checks);
        metadata.putAll(LeaseTerms.entries(
                leaseCheck.map(check -> Duration.ofMillis(check.ttlMillis())).orElse(LeaseTerms.MAX_DURATION),
                leaseCheck
                        .map(check -> check.removalDelayMillis() == 0
                                ? LeaseTerms.MAX_DURATION
                                : Duration.ofMillis(check.removalDelayMillis()))
                        .orElse(Duration.ZERO)));
    }

    /** Derives the instance status from the checks. */
    static RegisteredStatus status(List<Check> checks) {
        if (checks.stream().anyMatch(check -> check.isCritical() && !check.isMaintenance())) {
            return RegisteredStatus.DOWN;
        }
        return checks.stream().anyMatch(Check::isMaintenance) ? RegisteredStatus.DRAINING : RegisteredStatus.UP;
    }

    /** Returns a copy of the instance with modified checks. */
    static RegisteredInstance withChecks(RegisteredInstance instance, UnaryOperator<List<Check>> change) {
        List<Check> checks = change.apply(storedChecks(instance));
        if (isForeign(instance)) {
            // The instance did not register through the Consul API, so Consul checks do not control its lease. Change
            // only the status.
            return instance.withStatus(status(checks));
        }
        return DialectFields.copyWith(instance, status(checks), metadata -> putChecks(metadata, checks));
    }

    boolean isPassing() {
        return aggregatedStatus().equals(Check.PASSING);
    }

    private String aggregatedStatus() {
        List<Check> checks = checks();
        if (checks.stream().anyMatch(Check::isMaintenance)) {
            return "maintenance";
        }
        List<String> statuses = checks.stream().map(Check::status).toList();
        return Stream.of(Check.CRITICAL, Check.WARNING)
                .filter(statuses::contains)
                .findFirst()
                .orElse(Check.PASSING);
    }

    /** Returns the HTTP status that a Consul agent uses to report the service's health. */
    int healthCode() {
        return switch (aggregatedStatus()) {
            case Check.PASSING -> 200;
            case Check.WARNING -> 429;
            default -> 503;
        };
    }

    /** Returns the instance as JSON for {@code /v1/agent/health/service/id}. */
    ObjectNode agentHealthJson() {
        ObjectNode json = DialectJson.object().put("AggregatedStatus", aggregatedStatus());
        json.set("Service", serviceJson());
        json.putArray("Checks").addAll(checksJson());
        return json;
    }

    private int weight(int index) {
        String[] weights = FIELDS.get(registered, WEIGHTS, "").split("/", -1);
        if (weights.length == 2 && weights[index].matches("[0-9]{1,5}")) {
            return Integer.parseInt(weights[index]);
        }
        int rollcallWeight =
                Integer.parseInt(registered.metadata().getOrDefault("weight", Integer.toString(WEIGHT_SCALE)));
        return index == 0 ? Math.max(1, Math.round((float) rollcallWeight / WEIGHT_SCALE)) : 1;
    }

    private ObjectNode weights() {
        return DialectJson.object().put("Passing", weight(0)).put("Warning", weight(1));
    }

    private void addMeta(ObjectNode meta) {
        FIELDS.metadata(registered).forEach(meta::put);
        if (registered.secure() && isForeign(registered)) {
            meta.put("secure", "true");
        }
    }

    /** Returns the instance as JSON for {@code /v1/agent/services}. */
    ObjectNode serviceJson() {
        ObjectNode json = DialectJson.object().put("ID", id()).put("Service", name());
        tags().forEach(json.putArray("Tags")::add);
        addMeta(json.putObject("Meta"));
        json.put("Port", registered.port()).put("Address", registered.ip()).set("Weights", weights());
        return json.put("EnableTagOverride", false);
    }

    /** Returns the instance as JSON for {@code /v1/health/service}. */
    ObjectNode healthJson() {
        ObjectNode json = DialectJson.object();
        json.set("Node", ConsulNode.json());
        json.set("Service", serviceJson().put("CreateIndex", index).put("ModifyIndex", index));
        json.putArray("Checks").add(ConsulNode.check()).addAll(checksJson());
        return json;
    }

    List<JsonNode> checksJson() {
        return checks().stream().map(check -> (JsonNode) check.toJson(this)).toList();
    }

    /** Returns the instance as JSON for {@code /v1/catalog/service}. */
    ObjectNode catalogJson() {
        ObjectNode json = ConsulNode.json();
        json.set("NodeMeta", json.remove("Meta"));
        json.put("ServiceKind", "").put("ServiceID", id()).put("ServiceName", name());
        tags().forEach(json.putArray("ServiceTags")::add);
        json.put("ServiceAddress", registered.ip()).set("ServiceWeights", weights());
        addMeta(json.putObject("ServiceMeta"));
        return json.put("ServicePort", registered.port())
                .put("ServiceEnableTagOverride", false)
                .put("CreateIndex", index)
                .put("ModifyIndex", index);
    }
}
