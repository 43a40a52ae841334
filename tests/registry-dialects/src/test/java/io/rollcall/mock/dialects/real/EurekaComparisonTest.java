package io.rollcall.mock.dialects.real;

import io.rollcall.mock.dialects.real.Server.Message;
import io.rollcall.testing.process.EurekaProcess;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class EurekaComparisonTest extends Comparison {
    /** The registration that Netflix's client sends. */
    private static final String REGISTRATION = """
            {"instanceId": "orders-1", "hostName": "10.0.0.1", "app": "ORDERS", "ipAddr": "10.0.0.1", "status": "UP",
             "overriddenStatus": "UNKNOWN", "port": {"$": 8080, "@enabled": "true"},
             "securePort": {"$": 443, "@enabled": "false"}, "countryId": 1,
             "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
             "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": 90, "registrationTimestamp": 0,
                           "lastRenewalTimestamp": 0, "evictionTimestamp": 0, "serviceUpTimestamp": 0},
             "metadata": {"version": "1.4.0"}, "homePageUrl": "http://10.0.0.1:8080/",
             "statusPageUrl": "http://10.0.0.1:8080/actuator/info",
             "healthCheckUrl": "http://10.0.0.1:8080/actuator/health", "vipAddress": "orders",
             "secureVipAddress": "orders", "isCoordinatingDiscoveryServer": "false",
             "lastUpdatedTimestamp": "1767225600000", "lastDirtyTimestamp": "1767225600000"}
            """;

    private static EurekaProcess server;

    @BeforeAll
    static void start() {
        server = EurekaProcess.start();
    }

    @AfterAll
    static void close() {
        if (server != null) { // Null if Eureka is not installed.
            server.close();
        }
    }

    @Override
    Server realServer() {
        return new Server(URI.create("http://127.0.0.1:" + server.uri().getPort()));
    }

    @Override
    Map<String, List<Message>> cases() {
        Map<String, List<Message>> cases = new LinkedHashMap<>();
        ObjectNode registration = (ObjectNode) JSON.readTree(REGISTRATION);
        Variants.of(registration).forEach((name, json) -> cases.put(name, List.of(registerMessage(json))));
        cases.remove("instanceId is empty"); // Eureka stores the entry, but no path can address it.
        cases.keySet().removeIf(name -> name.endsWith(" is a list")); // Eureka parses past the bracket by accident.
        cases.remove("leaseInfo is a text"); // Eureka also parses this by accident.

        Message register = registerMessage(registration);
        for (Message next : List.of(
                new Message("PUT", "/eureka/apps/ORDERS/orders-1"),
                new Message("PUT", "/eureka/apps/orders/orders-1"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-2"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-1?lastDirtyTimestamp=1767225600000"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-1?lastDirtyTimestamp=1767225600001"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-1?status=DOWN&lastDirtyTimestamp=1767225600000"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-1/status?value=OUT_OF_SERVICE"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-1/status?value=DOWN"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-1/status?value=SLEEPING"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-1/status"),
                new Message("DELETE", "/eureka/apps/ORDERS/orders-1/status"),
                new Message("DELETE", "/eureka/apps/ORDERS/orders-1/status?value=UP"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-1/metadata?colour=blue"),
                new Message("PUT", "/eureka/apps/ORDERS/orders-2/metadata?colour=blue"),
                new Message("DELETE", "/eureka/apps/ORDERS/orders-1"),
                new Message("DELETE", "/eureka/apps/ORDERS/orders-2"),
                registerMessage(registration.deepCopy().put("status", "DOWN")),
                registerMessage(
                        registration.deepCopy().put("status", "DOWN").put("lastDirtyTimestamp", "1767225600001")),
                registerMessage(
                        registration.deepCopy().put("status", "DOWN").put("lastDirtyTimestamp", "1767225599999")),
                registerMessage(registration.deepCopy().put("status", "OUT_OF_SERVICE")))) {
            String name = next.method() + " " + next.path() + " " + next.body().replaceAll("(?s)(.{0,300}).*", "$1");
            cases.put("then " + name, List.of(register, next));
            cases.put("then " + name + ", then again registered", List.of(register, next, register));
        }
        Message setOverride = new Message("PUT", "/eureka/apps/ORDERS/orders-1/status?value=OUT_OF_SERVICE");
        Message removeOverride = new Message("DELETE", "/eureka/apps/ORDERS/orders-1/status");
        Message heartbeat = new Message("PUT", "/eureka/apps/ORDERS/orders-1");
        Message reportDown = registerMessage(registration.deepCopy().put("status", "DOWN"));
        cases.put("returns", List.of(register, setOverride, removeOverride, heartbeat));
        cases.put("returns, and registers", List.of(register, setOverride, removeOverride, heartbeat, register));
        cases.put("fails while it is out", List.of(register, setOverride, reportDown, heartbeat));
        cases.put(
                "fails while it is out, and returns",
                List.of(register, setOverride, reportDown, removeOverride, heartbeat, register));
        return cases;
    }

    private static Message registerMessage(ObjectNode instance) {
        ObjectNode body = JSON.createObjectNode();
        body.set("instance", instance);
        return new Message("POST", "/eureka/apps/ORDERS", body.toString());
    }

    @Override
    Map<String, JsonNode> entries(Server server) {
        Map<String, JsonNode> entries = new TreeMap<>();
        server.get("/eureka/apps")
                .path("applications")
                .path("application")
                .forEach(application -> application.path("instance").forEach(instance -> {
                    ObjectNode part = selectFields(
                            instance,
                            "status",
                            "overriddenStatus",
                            "hostName",
                            "ipAddr",
                            "port",
                            "securePort",
                            "vipAddress",
                            "secureVipAddress",
                            "homePageUrl",
                            "statusPageUrl",
                            "healthCheckUrl",
                            "dataCenterInfo");
                    addSorted(part, instance.path("metadata"));
                    String dirtyTimestamp = instance.path("lastDirtyTimestamp").asString();
                    part.put(
                            "dirty",
                            dirtyTimestamp.length() > 1 && !dirtyTimestamp.startsWith("17672256")
                                    ? "now"
                                    : dirtyTimestamp);
                    part.set(
                            "lease",
                            selectFields(instance.path("leaseInfo"), "renewalIntervalInSecs", "durationInSecs"));
                    entries.put(
                            Server.segment(application.path("name").asString()) + "/"
                                    + Server.segment(instance.path("instanceId")
                                            .asString(instance.path("hostName").asString())),
                            part);
                }));
        return entries;
    }

    @Override
    void clear(Server server) {
        entries(server).keySet().forEach(path -> {
            server.send(new Message("DELETE", "/eureka/apps/" + path + "/status"));
            server.send(new Message("DELETE", "/eureka/apps/" + path));
        });
    }

    @Override
    Map<String, String> intendedDifferences() {
        return Map.of(
                "then PUT \\S+/status(\\?value=SLEEPING)? .*", "An unknown status gets a 400",
                "/port \\$ is .*", "Ports must be between 1 and 65535",
                "hostName (has a dot and spaces|is long|is a number)", "Hosts must be valid host names or IP addresses",
                "(homePageUrl|statusPageUrl|healthCheckUrl|vipAddress|secureVipAddress|lastDirtyTimestamp) is empty",
                        "An empty string is treated as a missing value");
    }
}
