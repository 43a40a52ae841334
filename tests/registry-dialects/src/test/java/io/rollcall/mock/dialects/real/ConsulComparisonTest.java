package io.rollcall.mock.dialects.real;

import io.rollcall.mock.dialects.real.Server.Message;
import io.rollcall.testing.process.ConsulAgent;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class ConsulComparisonTest extends Comparison {
    /** The registration that Spring Cloud Consul sends, with a few extra fields. */
    private static final String REGISTRATION = """
            {"ID": "orders-1", "Name": "orders", "Tags": ["blue"], "Address": "10.0.0.1", "Port": 8080,
             "Meta": {"version": "1.4.0"}, "EnableTagOverride": false, "Weights": {"Passing": 10, "Warning": 1},
             "Check": {"CheckID": "lives", "Name": "it lives", "Notes": "each 10 s", "TTL": "30s", "Status": "passing",
                       "DeregisterCriticalServiceAfter": "2m", "Args": null, "HTTP": null, "Interval": null}}
            """;

    private static ConsulAgent agent;

    @BeforeAll
    static void start() {
        agent = ConsulAgent.inMemory();
    }

    @AfterAll
    static void close() {
        if (agent != null) { // Null if Consul is not installed.
            agent.close();
        }
    }

    @Override
    Server realServer() {
        return new Server(URI.create("http://127.0.0.1:" + agent.uri().getPort()));
    }

    @Override
    Map<String, List<Message>> cases() {
        Map<String, List<Message>> cases = new LinkedHashMap<>();
        ObjectNode registration = (ObjectNode) JSON.readTree(REGISTRATION);
        Variants.of(registration)
                .forEach((name, json) ->
                        cases.put(name, List.of(new Message("PUT", "/v1/agent/service/register", json.toString()))));
        cases.remove("/Check TTL is a number"); // Such a TTL expires within nanoseconds.

        Message register = new Message("PUT", "/v1/agent/service/register", registration.toString());
        ObjectNode renamedService = registration.deepCopy().put("Name", "users");
        ObjectNode serviceWithoutCheck = registration.deepCopy().without("Check");
        for (String path : List.of(
                "/v1/agent/check/pass/lives",
                "/v1/agent/check/pass/service:orders-1",
                "/v1/agent/check/warn/lives?note=slow",
                "/v1/agent/check/fail/lives",
                "/v1/agent/service/maintenance/orders-1",
                "/v1/agent/service/maintenance/orders-1?enable=maybe",
                "/v1/agent/service/maintenance/orders-1?enable=true&reason=disk",
                "/v1/agent/service/maintenance/orders-2?enable=true",
                "/v1/agent/service/deregister/orders-1",
                "/v1/agent/service/deregister/orders-2")) {
            cases.put(path, List.of(register, new Message("PUT", path)));
            cases.put(path + " and registers again", List.of(register, new Message("PUT", path), register));
        }
        cases.put(
                "moves to another name",
                List.of(register, new Message("PUT", register.path(), renamedService.toString())));
        for (String query : List.of("", "?replace-existing-checks=true")) {
            cases.put(
                    "loses its check" + query,
                    List.of(register, new Message("PUT", register.path() + query, serviceWithoutCheck.toString())));
        }
        ObjectNode update = JSON.createObjectNode().put("Status", "warning").put("Output", "slow");
        Variants.of(update)
                .forEach((name, json) -> cases.put(
                        "an update: " + name,
                        List.of(register, new Message("PUT", "/v1/agent/check/update/lives", json.toString()))));
        return cases;
    }

    @Override
    Map<String, JsonNode> entries(Server server) {
        Map<String, JsonNode> entries = new TreeMap<>();
        server.get("/v1/agent/services")
                .forEach(service -> entries.put(
                        service.path("ID").asString(),
                        selectFields(service, "Service", "Tags", "Address", "Port", "Meta", "Weights")));
        server.get("/v1/agent/checks")
                .forEach(check -> entries.put(
                        "check " + check.path("CheckID").asString(),
                        selectFields(check, "Name", "Status", "Notes", "Output", "ServiceID", "Type")));
        return entries;
    }

    @Override
    void clear(Server server) {
        server.get("/v1/agent/services")
                .propertyNames()
                .forEach(id -> server.send(new Message("PUT", "/v1/agent/service/deregister/" + Server.segment(id))));
    }

    @Override
    Map<String, String> intendedDifferences() {
        return Map.of(
                "Name (has a dot and spaces|is long)", "Service names must follow",
                "Port is .*", "Ports must be between 1 and 65535",
                "Address (has a dot and spaces|is long)", "Addresses must be valid host names or IP addresses",
                "Address is (missing|null|empty)", "A missing address defaults to the node's",
                "/v1/agent/check/pass/service:orders-1.*", "An unknown check gets a 404",
                "an update: Output is long", "The output of a check is truncated to 200 characters");
    }
}
