package io.rollcall.mock.internal.dialect.consul;

import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A service registration in the format of the Consul agent API. Immutable.
 *
 * @param id the Consul service ID, which is unique per agent
 * @param replacesChecks whether existing checks are removed if this registration does not list them
 */
record AgentRegistration(String name, String id, List<Check> checks, boolean replacesChecks, JsonNode json) {
    private static final Pattern META_KEY = Pattern.compile("[A-Za-z0-9_-]{1,128}");
    private static final int MAX_META_VALUE_BYTES = 512;

    static AgentRegistration read(JsonNode body, boolean replacesChecks) {
        JsonNode json = Definitions.readService(body);
        String name = json.path("Name").asString("");
        if (name.isEmpty()) {
            throw RejectedRequestException.invalid("Name", null, "the service's name");
        }
        String id = json.path("ID").asString("");
        String serviceId = id.isEmpty() ? name : id;
        List<JsonNode> definitions = new ArrayList<>();
        definitions.add(json.path("Check"));
        json.path("Checks").forEach(definitions::add);
        definitions.removeIf(JsonNode::isEmpty);
        List<Check> checks = new ArrayList<>();
        for (JsonNode definition : definitions) {
            String baseCheckId = "service:" + serviceId;
            checks.add(Check.read(
                    definition, definitions.size() == 1 ? baseCheckId : baseCheckId + ":" + (checks.size() + 1), name));
        }
        return new AgentRegistration(name, serviceId, List.copyOf(checks), replacesChecks, json);
    }

    /** Converts the Consul service ID to a valid instance ID. */
    String instanceId() {
        return InstanceValidator.legalId(id);
    }

    /**
     * @param existing the instance that is already registered with this ID, or null. Its check statuses are preserved.
     */
    RegistrationRequest toRequest(@Nullable RegisteredInstance existing) {
        String address = json.path("Address").asString("");
        JsonNode meta = json.path("Meta");
        RegistrationRequest.Builder builder = RegistrationRequest.of(
                        name,
                        address.isEmpty() ? ConsulNode.ADDRESS : address,
                        InstanceValidator.port(json.path("Port").asLong(0)))
                .id(instanceId())
                .secure(meta.path("secure").asString("").equals("true"));
        meta.properties()
                .forEach(entry ->
                        addMeta(builder, entry.getKey(), entry.getValue().asString()));
        ConsulInstance.FIELDS.put(builder, ConsulInstance.ID, id, null);
        if (!json.path("Tags").isEmpty()) {
            ConsulInstance.FIELDS.put(
                    builder, ConsulInstance.TAGS, json.path("Tags").toString(), null);
        }
        addWeights(builder, meta);
        List<Check> mergedChecks = mergeChecks(existing);
        Map<String, String> entries = new HashMap<>();
        ConsulInstance.putChecks(entries, mergedChecks);
        entries.forEach(builder::metadata);
        return builder.status(ConsulInstance.status(mergedChecks)).build();
    }

    private static void addMeta(RegistrationRequest.Builder builder, String key, String value) {
        if (!META_KEY.matcher(key).matches()) {
            throw RejectedRequestException.invalid("Meta", key, "keys of 1 to 128 characters of A-Z a-z 0-9 _ -");
        }
        if (value.getBytes(StandardCharsets.UTF_8).length > MAX_META_VALUE_BYTES) {
            throw RejectedRequestException.invalid(
                    "Meta", value, "values of at most " + MAX_META_VALUE_BYTES + " bytes");
        }
        ConsulInstance.FIELDS.addMetadata(builder, key, value);
    }

    private void addWeights(RegistrationRequest.Builder builder, JsonNode meta) {
        JsonNode weights = json.path("Weights");
        if (!weights.isObject()) {
            return;
        }
        long passingWeight = weights.path("Passing").asLong(0);
        long warningWeight = weights.path("Warning").asLong(0);
        if (passingWeight < 1 || passingWeight > 65_535 || warningWeight < 0 || warningWeight > 65_535) {
            throw RejectedRequestException.invalid("Weights", weights, "1 to 65535");
        }
        ConsulInstance.FIELDS.put(builder, ConsulInstance.WEIGHTS, passingWeight + "/" + warningWeight, "1/1");
        if (passingWeight != 1 && !meta.has("weight")) {
            ConsulInstance.FIELDS.addWeight(builder, ConsulInstance.WEIGHT_SCALE * passingWeight, "");
        }
    }

    private List<Check> mergeChecks(@Nullable RegisteredInstance existing) {
        if (existing == null) {
            return checks;
        }
        Map<String, Check> storedChecks = new HashMap<>();
        List<Check> mergedChecks = new ArrayList<>();
        ConsulInstance.storedChecks(existing).forEach(check -> storedChecks.put(check.id(), check));
        for (Check check : checks) {
            Check storedCheck = storedChecks.remove(check.id());
            mergedChecks.add(
                    storedCheck == null ? check : check.withStatus(storedCheck.status(), storedCheck.output()));
        }
        if (!replacesChecks) {
            mergedChecks.addAll(storedChecks.values());
        }
        return mergedChecks;
    }
}
