package io.rollcall.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.contract.RegistryClient.Answer;
import io.rollcall.contract.RegistryClient.Event;
import io.rollcall.contract.RegistryClient.Events;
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
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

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
        assumeTrue(ttl.compareTo(LONGEST_WAIT) <= 0, "leases last " + ttl + ", longer than " + LONGEST_WAIT);
    }

    private RegistryClient client() {
        return new RegistryClient(registry(), headers());
    }

    /** Registers an instance of this test's service. The additional JSON fields may use single quotes. */
    private Answer register(String id, String further) {
        Answer answer = client().register("{'serviceName':'" + service + "','instanceId':'" + id
                + "','ip':'10.0.0.5','port':8080" + (further.isEmpty() ? "" : "," + further) + "}");
        assertThat(answer.status()).as("%s", answer).isEqualTo(201);
        return answer;
    }

    private Answer list(String query, String... headers) {
        return client().get("/services/" + service + "/instances" + query, headers);
    }

    private String instance(String id) {
        return "/services/" + service + "/instances/" + id;
    }

    @Test
    void listsInstanceAsRegistered() {
        register(
                "a",
                "'secure':true,'status':'STARTING','generation':3,'timestamp':1700000000000,"
                        + "'metadata':{'version':'1.10','weight':70,'flag':true,'note':'ü'}");

        assertThat(list("").ids()).containsExactly("a");
        JsonNode listed = list("").json().at("/instances/0");
        RegistryClient.json("{'serviceName':'" + service + "','ip':'10.0.0.5','port':8080,'secure':true,"
                        + "'status':'STARTING','generation':3,'timestamp':1700000000000,"
                        + "'metadata':{'flag':'true','note':'ü','version':'1.10','weight':'70'}}")
                .properties()
                .forEach(sent ->
                        assertThat(listed.get(sent.getKey())).as(sent.getKey()).isEqualTo(sent.getValue()));
    }

    @Test
    void theLeaseIsLongerThanTheTimeBetweenHeartbeats() {
        Answer lease = register("a", "");

        assertThat(lease.number("/heartbeatMillis")).isPositive().isLessThan(lease.number("/ttlMillis"));
        assertThat(lease.text("/instanceId")).isEqualTo("a");
    }

    @Test
    void derivesSameIdFromSameAddress() {
        String plain = "{'serviceName':'" + service + "','ip':'10.0.0.5','port':8080}";

        String first = client().register(plain).text("/instanceId");
        String second = client().register(plain).text("/instanceId");
        String other = client().register(plain.replace("8080", "8081")).text("/instanceId");

        assertThat(second).isEqualTo(first).isNotEqualTo(other);
        assertThat(list("").ids()).containsExactlyInAnyOrder(first, other);
    }

    @Test
    void unknownFieldsAreIgnored() {
        register("a", "'shoeSize':44,'nested':{'x':[1]}");

        assertThat(list("").ids()).containsExactly("a");
    }

    @Test
    void onlyAChangeRaisesTheRevision() {
        register("a", "'timestamp':1");
        long first = list("").number("/revision");

        register("a", "'timestamp':1");
        client().put(instance("a") + "/heartbeat", "{'status':'UP'}");
        assertThat(list("").number("/revision")).isEqualTo(first);

        register("a", "'timestamp':1,'metadata':{'version':'2'}");
        assertThat(list("").number("/revision")).isGreaterThan(first);
    }

    @Test
    void aHeartbeatMayChangeTheStatus() {
        register("a", "");

        assertThat(client().put(instance("a") + "/heartbeat", "{'status':'DRAINING'}")
                        .status())
                .isEqualTo(204);
        assertThat(client().put(instance("a") + "/heartbeat", "").status()).isEqualTo(204);

        assertThat(list("").text("/instances/0/status")).isEqualTo("DRAINING");
    }

    @Test
    void heartbeatOfUnknownInstanceReturns404() {
        assertThat(client().put(instance("a") + "/heartbeat", "").status()).isEqualTo(404);

        register("a", "'generation':1");
        assertThat(client().put(instance("a") + "/heartbeat", "{'generation':2}")
                        .status())
                .isEqualTo(404);
    }

    @Test
    void olderGenerationCannotModifyNewerGeneration() {
        register("a", "'generation':1");
        register("a", "'generation':2,'metadata':{'version':'2'}");

        Answer older = client().register("{'serviceName':'" + service
                + "','instanceId':'a','ip':'10.0.0.5','port':8080,'generation':1}");
        assertThat(older.status()).isEqualTo(409);
        assertThat(client().put(instance("a") + "/heartbeat", "{'generation':1}")
                        .status())
                .isEqualTo(409);
        assertThat(client().delete(instance("a") + "?generation=1").status()).isEqualTo(409);

        assertThat(list("").text("/instances/0/metadata/version")).isEqualTo("2");
    }

    @Test
    void reportsDepartureReasonAfterDeregistration() {
        register("a", "");
        register("b", "");
        client().put(instance("b") + "/heartbeat", "{'status':'DRAINING'}");

        assertThat(client().delete(instance("a")).status()).isEqualTo(204);
        assertThat(client().delete(instance("b")).status()).isEqualTo(204);
        assertThat(client().delete(instance("a")).status()).isEqualTo(404);

        Answer list = list("");
        assertThat(list.ids()).isEmpty();
        assertThat(list.json().at("/departures").findValuesAsString("reason"))
                .containsExactly("deregistered", "drained");
    }

    @Test
    void anUnknownServiceIsAnEmptyList() {
        Answer list = list("");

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

        client().delete(instance("a"));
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
        try (Events events = client().events("service=" + service)) {
            Event first = events.next();
            assertThat(first.ids()).containsExactly("a");

            register("b", "");
            Event second = events.next();
            assertThat(second.ids()).containsExactly("a", "b");
            assertThat(second.id()).isGreaterThan(first.id());

            client().delete(instance("a"));
            client().delete(instance("b"));
            assertThat(events.until(event -> event.ids().isEmpty()).id()).isGreaterThan(second.id());
        }
    }

    @Test
    void leasesOfManyInstancesAreRenewedTogether() {
        register("a", "'generation':3");
        register("b", "'generation':3");
        String group = "/services/heartbeats?group=" + UUID.randomUUID();
        Answer unknown = client().put(group, "");
        assertThat(unknown.status()).isEqualTo(404);

        Answer renewed = client().put(group, "{'heartbeats':[" + renewal("a", 3) + "," + renewal("b", 3) + "]}");

        assumeTrue(renewed.status() != 404, "the registry implements only version 1.0 of the contract");
        assertThat(renewed.status()).isEqualTo(204);
        assertThat(client().put(group, "").status()).isEqualTo(204);
        client().delete(instance("a"));
        Answer rejected = client().put(group, "");
        assertThat(rejected.status()).isEqualTo(200);
        assertThat(rejected.json().path("refused").findValuesAsString("instanceId"))
                .containsExactly("a");
    }

    private String renewal(String id, long generation) {
        return "{'serviceName':'" + service + "','instanceId':'" + id + "','generation':" + generation + "}";
    }

    /** A registry may send a full snapshot even if the client accepts incremental changes. */
    @Test
    void incrementalChangesProduceCurrentState() {
        List.of("a", "b", "c", "d", "e").forEach(id -> register(id, ""));
        try (Events events = client().events("changes=true&service=" + service)) {
            Event last = events.next();
            assertThat(last.type()).isEqualTo("snapshot");
            Set<String> ids = last.idsAfter(Set.of());

            register("f", "");
            client().delete(instance("a"));
            while (!ids.equals(Set.of("b", "c", "d", "e", "f"))) {
                Event event = events.next();
                if (event.type().equals("changes")) {
                    assertThat(event.json().path("since").longValue()).isEqualTo(last.id());
                }
                ids = event.idsAfter(ids);
                last = event;
            }
        }
    }

    @Test
    void streamResumesFromLastEventId() {
        register("a", "");
        Event last;
        try (Events events = client().events("service=" + service)) {
            last = events.next();
        }

        try (Events events = client().events(
                        "service=" + service,
                        "Last-Event-ID",
                        Long.toString(last.id()),
                        "X-Rollcall-Incarnation",
                        last.incarnation())) {
            register("b", "");
            assertThat(events.next().ids()).containsExactly("a", "b");
        }
        try (Events events = client().events(
                        "service=" + service,
                        "Last-Event-ID",
                        Long.toString(last.id() + 1_000),
                        "X-Rollcall-Incarnation",
                        "another")) {
            assertThat(events.next().ids()).containsExactly("a", "b");
        }
    }

    @Test
    void anInstanceThatSendsNoHeartbeatsExpires() {
        Duration ttl = Duration.ofMillis(register("a", "").number("/ttlMillis"));
        try (Events events = client().events("service=" + service)) {
            pass(ttl);
            Event gone = events.until(event -> event.ids().isEmpty());

            assertThat(gone.json().at("/departures").findValuesAsString("reason"))
                    .containsAnyOf("expired", "ended");
        }
    }
}
