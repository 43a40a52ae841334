package io.rollcall.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.contract.RegistryClient.Event;
import io.rollcall.contract.RegistryClient.Events;
import io.rollcall.contract.RegistryClient.Response;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * A test suite that checks whether a registry server implements Rollcall's wire protocol. Start your server, then
 * extend this class:
 *
 * <pre>{@code
 * class OurRegistryTest extends RegistryCompatibility {
 *     protected URI registry() {
 *         return URI.create("http://127.0.0.1:8848");
 *     }
 * }
 * }</pre>
 *
 * <p>Each test uses a random service name, so the tests can run in parallel and against a shared registry. Every
 * response is validated against the OpenAPI schemas. Each test times out after two minutes.
 *
 * @since 0.1
 */
@Timeout(120)
public abstract class RegistryCompatibility {
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final String service = "compatibility-" + UUID.randomUUID();

    /** Creates the test suite. */
    protected RegistryCompatibility() {}

    /** Returns the URL of the registry under test, such as {@code http://127.0.0.1:8848}. */
    protected abstract URI registry();

    /** Returns the headers to add to every request, such as {@code Authorization}. The default is no headers. */
    protected Map<String, String> headers() {
        return Map.of();
    }

    /**
     * Advances the registry's clock by one lease TTL. Override this method if your test controls the registry's clock.
     * By default, the expiry test waits in real time. If the TTL exceeds 10 seconds, the default implementation skips
     * the expiry test.
     */
    protected void pass(Duration ttl) {
        assumeTrue(ttl.compareTo(MAX_WAIT) <= 0, "leases last " + ttl + ", longer than " + MAX_WAIT);
    }

    private RegistryClient client() {
        return new RegistryClient(registry(), headers());
    }

    /** Registers an instance of this test's service. The additional JSON fields may use single quotes. */
    private Response register(String id, String extraFields) {
        Response response = client().register("{'serviceName':'" + service + "','instanceId':'" + id
                + "','ip':'10.0.0.5','port':8080" + (extraFields.isEmpty() ? "" : "," + extraFields) + "}");
        assertThat(response.status()).as("%s", response).isEqualTo(201);
        return response;
    }

    private Response list(String query, String... headers) {
        return client().get("/services/" + service + "/instances" + query, headers);
    }

    private String instancePath(String id) {
        return "/services/" + service + "/instances/" + id;
    }

    @Test
    void listsInstanceAsRegistered() {
        register(
                "a",
                "'secure':true,'status':'STARTING','generation':3,'timestamp':1700000000000,"
                        + "'metadata':{'version':'1.10','weight':70,'flag':true,'note':'ü'}");

        assertThat(list("").ids()).containsExactly("a");
        JsonNode instance = list("").json().at("/instances/0");
        RegistryClient.json("{'serviceName':'" + service + "','ip':'10.0.0.5','port':8080,'secure':true,"
                        + "'status':'STARTING','generation':3,'timestamp':1700000000000,"
                        + "'metadata':{'flag':'true','note':'ü','version':'1.10','weight':'70'}}")
                .properties()
                .forEach(field -> assertThat(instance.get(field.getKey()))
                        .as(field.getKey())
                        .isEqualTo(field.getValue()));
    }

    @Test
    void grantsTtlLongerThanHeartbeatInterval() {
        Response lease = register("a", "");

        assertThat(lease.number("/heartbeatMillis")).isPositive().isLessThan(lease.number("/ttlMillis"));
        assertThat(lease.text("/instanceId")).isEqualTo("a");
    }

    @Test
    void derivesSameIdFromSameAddress() {
        String registration = "{'serviceName':'" + service + "','ip':'10.0.0.5','port':8080}";

        String firstId = client().register(registration).text("/instanceId");
        String secondId = client().register(registration).text("/instanceId");
        String otherId = client().register(registration.replace("8080", "8081")).text("/instanceId");

        assertThat(secondId).isEqualTo(firstId).isNotEqualTo(otherId);
        assertThat(list("").ids()).containsExactlyInAnyOrder(firstId, otherId);
    }

    @Test
    void unknownFieldsAreIgnored() {
        register("a", "'shoeSize':44,'nested':{'x':[1]}");

        assertThat(list("").ids()).containsExactly("a");
    }

    @Test
    void raisesRevisionOnlyOnChange() {
        register("a", "'timestamp':1");
        long firstRevision = list("").number("/revision");

        register("a", "'timestamp':1");
        client().put(instancePath("a") + "/heartbeat", "{'status':'UP'}");
        assertThat(list("").number("/revision")).isEqualTo(firstRevision);

        register("a", "'timestamp':1,'metadata':{'version':'2'}");
        assertThat(list("").number("/revision")).isGreaterThan(firstRevision);
    }

    @Test
    void updatesStatusFromHeartbeat() {
        register("a", "");

        assertThat(client().put(instancePath("a") + "/heartbeat", "{'status':'DRAINING'}")
                        .status())
                .isEqualTo(204);
        assertThat(client().put(instancePath("a") + "/heartbeat", "").status()).isEqualTo(204);

        assertThat(list("").text("/instances/0/status")).isEqualTo("DRAINING");
    }

    @Test
    void heartbeatOfUnknownInstanceReturns404() {
        assertThat(client().put(instancePath("a") + "/heartbeat", "").status()).isEqualTo(404);

        register("a", "'generation':1");
        assertThat(client().put(instancePath("a") + "/heartbeat", "{'generation':2}")
                        .status())
                .isEqualTo(404);
    }

    @Test
    void olderGenerationCannotModifyNewerGeneration() {
        register("a", "'generation':1");
        register("a", "'generation':2,'metadata':{'version':'2'}");

        Response olderResponse = client().register("{'serviceName':'" + service
                + "','instanceId':'a','ip':'10.0.0.5','port':8080,'generation':1}");
        assertThat(olderResponse.status()).isEqualTo(409);
        assertThat(client().put(instancePath("a") + "/heartbeat", "{'generation':1}")
                        .status())
                .isEqualTo(409);
        assertThat(client().delete(instancePath("a") + "?generation=1").status())
                .isEqualTo(409);

        assertThat(list("").text("/instances/0/metadata/version")).isEqualTo("2");
    }

    @Test
    void reportsDepartureReasonAfterDeregistration() {
        register("a", "");
        register("b", "");
        client().put(instancePath("b") + "/heartbeat", "{'status':'DRAINING'}");

        assertThat(client().delete(instancePath("a")).status()).isEqualTo(204);
        assertThat(client().delete(instancePath("b")).status()).isEqualTo(204);
        assertThat(client().delete(instancePath("a")).status()).isEqualTo(404);

        Response list = list("");
        assertThat(list.ids()).isEmpty();
        assertThat(list.json().at("/departures").findValuesAsString("reason"))
                .containsExactly("deregistered", "drained");
    }

    @Test
    void returnsEmptyListForUnknownService() {
        Response list = list("");

        assertThat(list.status()).isEqualTo(200);
        assertThat(list.ids()).isEmpty();
        assertThat(list.text("/serviceName")).isEqualTo(service);
    }

    @Test
    void listsAreFilteredByStatusAndMetadata() {
        register("a", "'metadata':{'version':'1','env':'prod'}");
        register("b", "'metadata':{'version':'2','env':'prod'},'status':'DRAINING'");
        register("c", "'metadata':{'version':'3','env':'test'}");

        assertThat(list("?env=prod").ids()).containsExactly("a", "b");
        assertThat(list("?version=1&version=3").ids()).containsExactly("a", "c");
        assertThat(list("?env=prod&status=UP").ids()).containsExactly("a");
        assertThat(list("?env=none").ids()).isEmpty();
    }

    @Test
    void returns304IfListIsUnchanged() {
        register("a", "");
        String tag = list("").header("ETag");

        assertThat(list("", "If-None-Match", tag).status()).isEqualTo(304);

        register("b", "");
        assertThat(list("", "If-None-Match", tag).ids()).containsExactly("a", "b");
    }

    @Test
    void servicesWithInstancesAreListed() {
        assertThat(services()).doesNotContain(service);

        register("a", "");
        assertThat(services()).contains(service);

        client().delete(instancePath("a"));
        assertThat(services()).doesNotContain(service);
    }

    private Iterable<String> services() {
        return client().get("/services").json().at("/services").findValuesAsString("name");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'serviceName':'a b','ip':'10.0.0.5','port':8080}",
                "{'serviceName':'a','ip':'10.0.0.5','port':0}",
                "{'serviceName':'a','ip':'0.0.0.0','port':8080}",
                "{'serviceName':'a','ip':'169.254.169.254','port':8080}",
                "{'serviceName':'a','ip':'10.0.0.5','port':8080,'status':'FINE'}",
                "{'serviceName':'a','ip':'10.0.0.5','port':8080,'metadata':{'weight':10001}}",
                "{'serviceName':'a','ip':'10.0.0.5',",
                "[]"
            })
    void rejectsInvalidRegistration(String registration) {
        assertThat(client().register(registration).status()).isEqualTo(400);
    }

    @Test
    void streamSendsSnapshotThenEachChange() {
        register("a", "");
        try (Events events = client().openEvents("service=" + service)) {
            Event first = events.next();
            assertThat(first.ids()).containsExactly("a");

            register("b", "");
            Event second = events.next();
            assertThat(second.ids()).containsExactly("a", "b");
            assertThat(second.id()).isGreaterThan(first.id());

            client().delete(instancePath("a"));
            client().delete(instancePath("b"));
            assertThat(events.skipUntil(event -> event.ids().isEmpty()).id()).isGreaterThan(second.id());
        }
    }

    @Test
    void leasesOfManyInstancesAreRenewedTogether() {
        register("a", "'generation':3");
        register("b", "'generation':3");
        String groupPath = "/services/heartbeats?group=" + UUID.randomUUID();
        Response unknownGroupResponse = client().put(groupPath, "");
        assertThat(unknownGroupResponse.status()).isEqualTo(404);

        Response renewalResponse =
                client().put(groupPath, "{'heartbeats':[" + renewal("a", 3) + "," + renewal("b", 3) + "]}");

        assumeTrue(renewalResponse.status() != 404, "the registry implements only version 1.0 of the contract");
        assertThat(renewalResponse.status()).isEqualTo(204);
        assertThat(client().put(groupPath, "").status()).isEqualTo(204);
        client().delete(instancePath("a"));
        Response rejectionResponse = client().put(groupPath, "");
        assertThat(rejectionResponse.status()).isEqualTo(200);
        assertThat(rejectionResponse.json().path("refused").findValuesAsString("instanceId"))
                .containsExactly("a");
    }

    private String renewal(String id, long generation) {
        return "{'serviceName':'" + service + "','instanceId':'" + id + "','generation':" + generation + "}";
    }

    /** A registry may send a full snapshot even if the client accepts incremental changes. */
    @Test
    void incrementalChangesProduceCurrentState() {
        List.of("a", "b", "c", "d", "e").forEach(id -> register(id, ""));
        try (Events events = client().openEvents("changes=true&service=" + service)) {
            Event lastEvent = events.next();
            assertThat(lastEvent.type()).isEqualTo("snapshot");
            Set<String> ids = lastEvent.idsAfter(Set.of());

            register("f", "");
            client().delete(instancePath("a"));
            while (!ids.equals(Set.of("b", "c", "d", "e", "f"))) {
                Event event = events.next();
                if (event.type().equals("changes")) {
                    assertThat(event.json().path("since").longValue()).isEqualTo(lastEvent.id());
                }
                ids = event.idsAfter(ids);
                lastEvent = event;
            }
        }
    }

    @Test
    void streamResumesFromLastEventId() {
        register("a", "");
        Event lastEvent;
        try (Events events = client().openEvents("service=" + service)) {
            lastEvent = events.next();
        }

        try (Events events = client().openEvents(
                        "service=" + service,
                        "Last-Event-ID",
                        Long.toString(lastEvent.id()),
                        "X-Rollcall-Incarnation",
                        lastEvent.incarnation())) {
            register("b", "");
            assertThat(events.next().ids()).containsExactly("a", "b");
        }
        try (Events events = client().openEvents(
                        "service=" + service,
                        "Last-Event-ID",
                        Long.toString(lastEvent.id() + 1_000),
                        "X-Rollcall-Incarnation",
                        "another")) {
            assertThat(events.next().ids()).containsExactly("a", "b");
        }
    }

    @Test
    void expiresInstanceWithoutHeartbeats() {
        Duration ttl = Duration.ofMillis(register("a", "").number("/ttlMillis"));
        try (Events events = client().openEvents("service=" + service)) {
            pass(ttl);
            Event expiryEvent = events.skipUntil(event -> event.ids().isEmpty());

            assertThat(expiryEvent.json().at("/departures").findValuesAsString("reason"))
                    .containsAnyOf("expired", "ended");
        }
    }
}
