package io.rollcall.mock.internal.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsulHttpTest {
    private static final String ORDERS = "/v1/health/service/orders";
    private static final String PASS_PATH = "/v1/agent/check/pass/service:o-1";

    private final VirtualClock clock = VirtualClock.create();

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().clock(clock).start();

    private final Client client = new Client(registry);

    private void register(String fields) {
        assertThat(client.json(
                                "PUT",
                                "/v1/agent/service/register",
                                "{" + fields + "'Name':'orders','ID':'o-1','Address':'10.0.0.1','Port':8080}")
                        .status())
                .isEqualTo(200);
    }

    private int countPassing() {
        return client.get(ORDERS + "?passing").json().size();
    }

    @Test
    void marksExpiredCheckCriticalThenRemovesService() {
        register("'Check':{'TTL':'10s','DeregisterCriticalServiceAfter':'2m'},");
        assertThat(countPassing()).as("before the first renewal").isZero();
        client.put(PASS_PATH);
        assertThat(countPassing()).isEqualTo(1);

        clock.advance(Duration.ofSeconds(12));
        assertThat(countPassing()).isZero();
        assertThat(client.get(ORDERS).at("/0/Checks/1/Output")).isEqualTo("TTL expired");
        assertThat(registry.instances("orders")).hasSize(1);

        assertThat(client.put(PASS_PATH).status()).isEqualTo(200);
        assertThat(countPassing()).isEqualTo(1);

        clock.advance(Duration.ofSeconds(125));
        assertThat(registry.instances("orders")).hasSize(1);
        clock.advance(Duration.ofSeconds(6));
        assertThat(registry.instances("orders")).isEmpty();
        assertThat(client.put(PASS_PATH).body()).startsWith("Unknown check ID \"service:o-1\"");
    }

    @Test
    void serviceWithoutCheckNeverExpires() {
        register("");

        clock.advance(Duration.ofDays(1));

        assertThat(countPassing()).isEqualTo(1);
    }

    @Test
    void derivesStatusFromChecks() {
        register("'Checks':[{'TTL':'10s','Status':'passing'},{'HTTP':'http://10.0.0.1/','Interval':'5s'}],");
        assertThat(status()).isEqualTo(RegisteredStatus.UP);

        client.put("/v1/agent/check/fail/service:o-1:1?note=broken");
        assertThat(status()).isEqualTo(RegisteredStatus.DOWN);
        assertThat(client.get(ORDERS).at("/0/Checks/1/Output")).isEqualTo("broken");
        client.json("PUT", "/v1/agent/check/update/service:o-1:1", "{'Status':'warning'}");
        assertThat(status()).isEqualTo(RegisteredStatus.UP);
        assertThat(countPassing()).isZero();
        assertThat(client.put("/v1/agent/check/pass/service:o-1:2").status())
                .as("no TTL check")
                .isEqualTo(404);

        client.put("/v1/agent/service/maintenance/o-1?enable=true&reason=why");
        assertThat(status()).isEqualTo(RegisteredStatus.DRAINING);
        assertThat(client.get("/v1/agent/health/service/id/o-1").status()).isEqualTo(503);
        client.put("/v1/agent/service/maintenance/o-1?enable=false");
        assertThat(status()).isEqualTo(RegisteredStatus.UP);
        assertThat(client.get("/v1/agent/health/service/id/o-1").status()).isEqualTo(429);
        client.put("/v1/agent/check/deregister/service:o-1:1");
        assertThat(client.get("/v1/agent/health/service/id/o-1").status()).isEqualTo(200);
    }

    private RegisteredStatus status() {
        return registry.instances("orders").get(0).status();
    }

    @Test
    void blockingQueryReturnsOnChangeOrTimeout() throws Exception {
        register("");
        String index = client.get(ORDERS).index();

        assertThat(client.get(ORDERS + "?wait=10ms&index=" + index).index()).isEqualTo(index);
        CompletableFuture<Client.Response> blockingQuery =
                CompletableFuture.supplyAsync(() -> client.get(ORDERS + "?wait=10m&index=" + index));
        CompletableFuture<Client.Response> catalogQuery =
                CompletableFuture.supplyAsync(() -> client.get("/v1/catalog/services?index=" + index));
        registry.register(RegistrationRequest.of("users", "10.0.0.2", 1).build());
        assertThat(catalogQuery.get(60, TimeUnit.SECONDS).json().has("users")).isTrue();
        assertThat(blockingQuery).isNotDone();
        registry.register(RegistrationRequest.of("orders", "10.0.0.2", 1).build());

        assertThat(blockingQuery.get(60, TimeUnit.SECONDS).json()).hasSize(2);
    }

    @Test
    void queriesIgnoreCaseOfServiceName() throws Exception {
        register("");
        String path = "/v1/health/service/ORDERS";
        Client.Response list = client.get(path);
        assertThat(list.json()).hasSize(1);
        int previousRequests = registry.requests().size();
        CompletableFuture<Client.Response> blockingQuery =
                CompletableFuture.supplyAsync(() -> client.get(path + "?wait=10m&index=" + list.index()));
        org.awaitility.Awaitility.await().until(() -> registry.requests().size() > previousRequests);

        registry.register(RegistrationRequest.of("Orders", "10.0.0.2", 1).build());

        assertThat(blockingQuery.get(60, TimeUnit.SECONDS).json()).hasSize(2);
    }

    @Test
    void stoppingEndsBlockingQueries() throws Exception {
        register("");
        String index = client.get(ORDERS).index();
        int previousRequests = registry.requests().size();
        CompletableFuture<Client.Response> blockingQuery =
                CompletableFuture.supplyAsync(() -> client.get(ORDERS + "?index=" + index));
        org.awaitility.Awaitility.await().until(() -> registry.requests().size() > previousRequests);

        registry.stop();

        assertThat(blockingQuery.handle((response, failure) -> true).get(60, TimeUnit.SECONDS))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "wait=soon, 400",
        "wait=10, 400",
        "wait=1m30.5s, 200",
        "index=x, 400",
        "index=-1, 400",
        "dc=dc2, 500",
        "filter=Service.Tags contains a, 501"
    })
    void rejectsInvalidAndUnsupportedRequests(String query, int status) {
        assertThat(client.get(ORDERS + "?" + query.replace(" ", "%20")).status())
                .isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/agent/services", "/v1/agent/checks", "/v1/catalog/services", "/v1/catalog/nodes"})
    void filterIsNeverIgnored(String path) {
        assertThat(client.get(path + "?filter=Service==orders").status()).isEqualTo(501);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "%2F"})
    void idMayHaveASlash(String slash) {
        client.json(
                "PUT",
                "/v1/agent/service/register",
                "{'Name':'orders','ID':'web/1','Address':'10.0.0.1','Port':8080,'Check':{'TTL':'10s'}}");
        String id = "web" + slash + "1";

        assertThat(client.put("/v1/agent/check/pass/service:" + id).status()).isEqualTo(200);
        assertThat(countPassing()).isEqualTo(1);
        assertThat(client.get("/v1/agent/service/" + id).at("/ID")).isEqualTo("web/1");
        assertThat(client.put("/v1/agent/service/deregister/" + id).status()).isEqualTo(200);
        assertThat(registry.instances()).isEmpty();
    }

    @Test
    void preservesWeightsAndTags() {
        register("'Tags':['a','b'],'Weights':{'Passing':5,'Warning':2},'Meta':{'v':'1'},");

        Client.Response response = client.get(ORDERS + "?tag=a");

        assertThat(response.json().at("/0/Service/Weights")).hasToString("{\"Passing\":5,\"Warning\":2}");
        assertThat(response.json().at("/0/Service/Meta")).hasToString("{\"v\":\"1\"}");
        assertThat(registry.instances("orders").get(0).metadata()).containsEntry("weight", "500");
        assertThat(client.get(ORDERS + "?tag=c").json()).isEmpty();
        assertThat(client.get("/v1/catalog/services").json().at("/orders")).hasToString("[\"a\",\"b\"]");
    }
}
