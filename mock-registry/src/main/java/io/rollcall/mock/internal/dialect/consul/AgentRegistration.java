package io.rollcall.mock.internal.dialect.consul;

import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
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
    private static final int MAX_META = 512;

    static AgentRegistration read(JsonNode body, boolean replacesChecks) {
        JsonNode json = Definitions.service(body);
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
            String only = "service:" + serviceId;
            checks.add(Check.read(definition, definitions.size() == 1 ? only : only + ":" + (checks.size() + 1), name));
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
    RegistrationRequest request(@Nullable RegisteredInstance existing) {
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
        ConsulInstance.KEPT.keep(builder, ConsulInstance.ID, id, null);
        if (!json.path("Tags").isEmpty()) {
            ConsulInstance.KEPT.keep(
                    builder, ConsulInstance.TAGS, json.path("Tags").toString(), null);
        }
        addWeights(builder, meta);
        List<Check> present = present(existing);
        Map<String, String> entries = new HashMap<>();
        ConsulInstance.put(entries, present);
        entries.forEach(builder::metadata);
        return builder.status(ConsulInstance.status(present)).build();
    }

    private static void addMeta(RegistrationRequest.Builder builder, String key, String value) {
        if (!META_KEY.matcher(key).matches()) {
            throw RejectedRequestException.invalid("Meta", key, "keys of 1 to 128 characters of A-Z a-z 0-9 _ -");
        }
        if (value.length() > MAX_META) {
            throw RejectedRequestException.invalid("Meta", value, "values of at most " + MAX_META + " characters");
        }
        ConsulInstance.KEPT.addMetadata(builder, key, value);
    }

    private void addWeights(RegistrationRequest.Builder builder, JsonNode meta) {
        JsonNode weights = json.path("Weights");
        if (!weights.isObject()) {
            return;
        }
        long passing = weights.path("Passing").asLong(0);
        long warning = weights.path("Warning").asLong(0);
        if (passing < 1 || passing > 65_535 || warning < 0 || warning > 65_535) {
            throw RejectedRequestException.invalid("Weights", weights, "1 to 65535");
        }
        ConsulInstance.KEPT.keep(builder, ConsulInstance.WEIGHTS, passing + "/" + warning, "1/1");
        if (passing != 1 && !meta.has("weight")) {
            ConsulInstance.KEPT.addWeight(builder, ConsulInstance.WEIGHT * passing, "");
        }
    }

    private List<Check> present(@Nullable RegisteredInstance existing) {
        if (existing == null) {
            return checks;
        }
        Map<String, Check> before = new HashMap<>();
        List<Check> present = new ArrayList<>();
        ConsulInstance.storedChecks(existing).forEach(check -> before.put(check.id(), check));
        for (Check check : checks) {
            Check known = before.remove(check.id());
            present.add(known == null ? check : check.with(known.status(), known.output()));
        }
        if (!replacesChecks) {
            present.addAll(before.values());
        }
        return present;
    }
}
