package io.rollcall.mock.dialects.real;

import static io.rollcall.testing.process.RealTime.sleep;

import io.rollcall.mock.dialects.real.Server.Message;
import io.rollcall.testing.process.NacosProcess;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Nacos lists a change only some time after responding, so the test waits after each request. */
@Tag("slow")
class NacosComparisonTest extends Comparison {
    private static final Duration LISTING_DELAY = Duration.ofMillis(700);
    private static final String INSTANCE = "/nacos/v1/ns/instance";
    /** The form fields that the Nacos 1.x client sends. */
    private static final String REGISTRATION = """
            {"serviceName": "DEFAULT_GROUP@@orders", "groupName": "DEFAULT_GROUP", "clusterName": "DEFAULT",
             "namespaceId": "public", "ip": "10.0.0.1", "port": 8080, "weight": 2.5, "enabled": true, "healthy": true,
             "ephemeral": true, "metadata": {"version": "1.4.0"}}
            """;

    private static NacosProcess server;

    @BeforeAll
    static void start() {
        server = NacosProcess.start(NacosProcess.Version.V2_3);
    }

    @AfterAll
    static void close() {
        if (server != null) { // Null if Nacos is not installed.
            server.close();
        }
    }

    @Override
    Server realServer() {
        return new Server(URI.create("http://127.0.0.1:" + server.port()));
    }

    @Override
    Map<String, List<Message>> cases() {
        Map<String, List<Message>> cases = new LinkedHashMap<>();
        ObjectNode registration = (ObjectNode) JSON.readTree(REGISTRATION);
        Message register = new Message("POST", INSTANCE + query(registration));
        Variants.of(registration)
                .forEach((name, fields) -> cases.put(name, List.of(new Message("POST", INSTANCE + query(fields)))));
        cases.keySet()
                .removeIf(name -> name.startsWith("ephemeral is")); // Nacos rejects these after ephemeral instances.
        ObjectNode eastInstance = registration.deepCopy().put("clusterName", "EAST");
        cases.put("in two clusters", List.of(register, new Message("POST", INSTANCE + query(eastInstance))));
        cases.put("leaves", List.of(register, new Message("DELETE", INSTANCE + query(registration))));
        // Use another address, because Nacos keeps an edit after the instance at that address is removed.
        ObjectNode editedInstance = registration.deepCopy().put("ip", "10.0.0.2");
        cases.put(
                "is edited",
                List.of(
                        new Message("POST", INSTANCE + query(editedInstance)),
                        new Message(
                                "PUT",
                                INSTANCE + query(editedInstance.deepCopy().put("weight", 7)))));
        ObjectNode beat = registration.deepCopy().without(List.of("enabled", "healthy", "ephemeral", "clusterName"));
        beat.put("cluster", "DEFAULT");
        String heartbeat = INSTANCE + "/beat?serviceName=DEFAULT_GROUP%40%40orders&ip=10.0.0.1&port=8080&beat=";
        cases.put("an unknown heartbeat", List.of(new Message("PUT", heartbeat)));
        cases.put(
                "an unknown heartbeat that describes",
                List.of(new Message("PUT", heartbeat + Server.segment(text(beat)))));
        cases.put("a heartbeat", List.of(register, new Message("PUT", heartbeat + Server.segment(text(beat)))));
        return cases;
    }

    private static String query(ObjectNode fields) {
        return fields.properties().stream()
                .map(field -> field.getKey() + "=" + Server.segment(text(field.getValue())))
                .collect(Collectors.joining("&", "?", ""));
    }

    private static String text(JsonNode value) {
        return value.isContainer() ? value.toString() : value.asString("");
    }

    @Override
    Map<String, JsonNode> entries(Server target) {
        if (target.equals(realServer())) {
            sleep(LISTING_DELAY);
        }
        Map<String, JsonNode> entries = new TreeMap<>();
        target.get(INSTANCE + "/list?serviceName=orders").path("hosts").forEach(host -> {
            ObjectNode part = selectFields(host, "weight", "healthy", "enabled", "ephemeral", "clusterName");
            addSorted(part, host.path("metadata"));
            entries.put(host.path("ip").asString() + ":" + host.path("port").asString(), part);
        });
        return entries;
    }

    @Override
    void clear(Server target) {
        target.get(INSTANCE + "/list?serviceName=orders").path("hosts").forEach(host -> {
            ObjectNode key =
                    selectFields(host, "ip", "port", "clusterName", "ephemeral").put("serviceName", "orders");
            target.send(new Message("DELETE", INSTANCE + query(key)));
        });
    }

    @Override
    Map<String, String> intendedDifferences() {
        return Map.of(
                "/metadata version is null", "A metadata key without a value gets an empty string",
                "metadata is (a list|a text)|/metadata version is a list", "Malformed metadata gets a 400 response",
                "ip is (a list|a number)|port is 0.0", "Ports must be between 1 and 65535",
                "serviceName is a list", "Service names must follow");
    }
}
