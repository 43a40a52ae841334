package io.rollcall.mock.internal.dialect;

import static io.rollcall.mock.request.Operation.HEARTBEAT;
import static io.rollcall.mock.request.Operation.INSTANCES;
import static io.rollcall.mock.request.Operation.REGISTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.request.RequestPattern;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that all protocols share the same store, request journal and faults. */
class DialectsTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @AutoClose("shutdown")
    private final ExecutorService executor = Executors.newCachedThreadPool();

    private final Client client = new Client(registry);

    /** Registers the same instance through each protocol. */
    enum Protocol {
        ROLLCALL(
                "POST",
                "/services/register",
                "{'serviceName':'orders','instanceId':'o-1','ip':'10.0.0.1','port':8080}"),
        EUREKA(
                "POST",
                "/eureka/apps/ORDERS",
                "{'instance':{'instanceId':'o-1','app':'ORDERS','hostName':'10.0.0.1','ipAddr':'10.0.0.1',"
                        + "'port':{'$':8080,'@enabled':'true'},'dataCenterInfo':{'@class':'com.netflix.appinfo.MyDataCenterInfo','name':'MyOwn'}}}"),
        CONSUL("PUT", "/v1/agent/service/register", "{'Name':'orders','ID':'o-1','Address':'10.0.0.1','Port':8080}"),
        NACOS("POST", "/nacos/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=8080", "");

        private final String method;
        private final String path;
        private final String body;

        Protocol(String method, String path, String body) {
            this.method = method;
            this.path = path;
            this.body = body;
        }

        int register(Client client) {
            return client.json(method, path, body).status();
        }
    }

    @ParameterizedTest
    @EnumSource
    void instanceIsVisibleThroughAllProtocols(Protocol protocol) {
        assertThat(protocol.register(client)).isBetween(200, 204);

        RegisteredInstance instance = registry.instances("orders").get(0);
        assertThat(instance.ip() + ":" + instance.port()).isEqualTo("10.0.0.1:8080");
        assertThat(client.get("/eureka/apps/ORDERS").at("/application/instance/0/hostName"))
                .isEqualTo("10.0.0.1");
        assertThat(client.get("/v1/health/service/orders?passing").at("/0/Service/Address"))
                .isEqualTo("10.0.0.1");
        assertThat(client.get("/nacos/v1/ns/instance/list?serviceName=orders&healthyOnly=true")
                        .at("/hosts/0/ip"))
                .isEqualTo("10.0.0.1");
    }

    @ParameterizedTest
    @EnumSource
    void drainSurvivesReregistration(Protocol protocol) {
        protocol.register(client);
        String id = registry.instances("orders").get(0).id();
        String drain = "/page/services/orders/instances/" + id + "/drain";
        assertThat(client.put(drain).status()).isBetween(200, 204);

        assertThat(protocol.register(client)).isBetween(200, 204);

        assertThat(registry.instances("orders"))
                .extracting(RegisteredInstance::status)
                .containsExactly(RegisteredStatus.DRAINING);
    }

    @ParameterizedTest
    @CsvSource({
        "EUREKA, /eureka/apps/ORDERS/o-1/status?value=OUT_OF_SERVICE",
        "CONSUL, /v1/agent/service/maintenance/o-1?enable=true"
    })
    void overrideSurvivesConcurrentRegistration(Protocol protocol, String overridePath) throws Exception {
        List<Callable<Integer>> requests = new ArrayList<>(Collections.nCopies(5, () -> protocol.register(client)));
        requests.add(() -> client.put(overridePath).status());
        for (int round = 0; round < 100; round++) {
            protocol.register(client);

            for (Future<Integer> status : executor.invokeAll(requests)) {
                assertThat(status.get()).isBetween(200, 204);
            }

            assertThat(registry.instances("orders"))
                    .as("round %s", round)
                    .extracting(RegisteredInstance::status)
                    .containsExactly(RegisteredStatus.DRAINING);
            assertThat(client.send("DELETE", "/eureka/apps/ORDERS/o-1", "").status())
                    .isEqualTo(200);
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyRegistrationIsInTheJournalAndCanBeFaulted(Protocol protocol) {
        registry.faults().on(REGISTER).respond(503).once();

        assertThat(protocol.register(client)).isEqualTo(503);
        assertThat(registry.instances("orders")).isEmpty();
        assertThat(protocol.register(client)).isBetween(200, 204);

        assertThat(registry.requests(RequestPattern.register("orders"))).hasSize(2);
    }

    @Test
    void faultsAffectListsAndHeartbeats() {
        Protocol.EUREKA.register(client);
        registry.faults().on(INSTANCES).emptyList().times(3);
        assertThat(client.get("/eureka/apps").json().at("/applications/application"))
                .isEmpty();
        assertThat(client.get("/v1/health/service/orders").json()).isEmpty();
        assertThat(client.get("/nacos/v1/ns/instance/list?serviceName=orders")
                        .json()
                        .at("/hosts"))
                .isEmpty();
        assertThat(client.get("/eureka/apps").json().at("/applications/application"))
                .hasSize(1);

        registry.faults().on(HEARTBEAT).loseLease().once();
        assertThat(client.put("/eureka/apps/ORDERS/o-1").status()).isEqualTo(404);
        assertThat(registry.instances("orders")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/eureka/peerreplication/batch", "/v1/kv/a", "/v1/session/list", "/nacos/v1/cs/configs"})
    void reportsUnsupportedEndpoint(String path) {
        Client.Response response = client.get(path);

        assertThat(response.status()).isEqualTo(501);
        assertThat(response.at("/detail")).contains("does not support");
        assertThat(client.get("/v1beta").status()).isEqualTo(404);
    }

    @Test
    void reportsWrongMethod() {
        assertThat(client.get("/v1/agent/service/register").status()).isEqualTo(405);
    }

    @Test
    void hostileMetadataDoesNotCorruptLists() {
        client.json(
                "POST",
                "/services/register",
                "{'serviceName':'orders','ip':'10.0.0.1','port':1,'metadata':{'eureka.dataCenterInfo':'x',"
                        + "'eureka.securePort':'x','eureka.status':'x','a b':'<','consul.id':'','consul.tags':'{',"
                        + "'consul.check.0':'x','consul.weights':'a/b','lease.ttlMillis':'99999999999999999999',"
                        + "'lease.graceMillis':'-1','nacos.groupName':'','preserved.heart.beat.interval':'x'}}");

        assertThat(client.send("GET", "/eureka/apps", "").status()).isEqualTo(200);
        assertThat(client.get("/eureka/apps").status()).isEqualTo(200);
        assertThat(client.get("/v1/health/service/orders").json()).hasSize(1);
        assertThat(client.get("/v1/catalog/services").status()).isEqualTo(200);
        assertThat(client.get("/nacos/v1/ns/instance/list?serviceName=orders").status())
                .isEqualTo(200);
    }
}
