package io.rollcall.mock.internal.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegistrationRequest;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NacosHttpTest {
    private static final String V1_PATH = "/nacos/v1/ns/instance";
    private static final String ORDERS = "?serviceName=DEFAULT_GROUP%40%40orders&ip=10.0.0.1&port=8080";

    private final VirtualClock clock = VirtualClock.create();

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().clock(clock).start();

    private final Client client = new Client(registry);

    @Test
    void marksInstanceUnhealthyAfter15SecondsAndRemovesItAfter30() {
        assertThat(client.send("POST", V1_PATH + ORDERS, "").body()).isEqualTo("ok");
        assertThat(client.get(V1_PATH + "/list" + ORDERS).at("/hosts/0/healthy"))
                .isEqualTo("true");

        clock.advance(Duration.ofSeconds(17));
        assertThat(client.get(V1_PATH + "/list" + ORDERS).at("/hosts/0/healthy"))
                .isEqualTo("false");
        assertThat(client.get(V1_PATH + "/list" + ORDERS + "&healthyOnly=true")
                        .json()
                        .at("/hosts"))
                .isEmpty();
        assertThat(client.put(V1_PATH + "/beat" + ORDERS).at("/code")).isEqualTo("10200");
        assertThat(client.get(V1_PATH + "/list" + ORDERS).at("/hosts/0/healthy"))
                .isEqualTo("true");

        clock.advance(Duration.ofSeconds(31));
        assertThat(registry.instances("orders")).isEmpty();
        assertThat(client.put(V1_PATH + "/beat" + ORDERS).at("/code")).isEqualTo("20404");
    }

    @Test
    void separatesGroupsNamespacesAndClusters() {
        client.send("POST", V1_PATH + ORDERS, "");
        client.send("POST", V1_PATH + ORDERS.replace("DEFAULT_GROUP", "blue") + "&clusterName=east", "");
        client.send("POST", V1_PATH + ORDERS + "&namespaceId=test", "");

        assertThat(registry.instances("orders")).hasSize(3);
        assertThat(client.get(V1_PATH + "/list?serviceName=blue%40%40orders")
                        .json()
                        .at("/hosts"))
                .hasSize(1);
        assertThat(client.get(V1_PATH + "/list?serviceName=blue%40%40orders&clusters=west")
                        .json()
                        .at("/hosts"))
                .isEmpty();
        assertThat(client.get("/nacos/v2/ns/service/list?groupName=blue&namespaceId=test")
                        .at("/data/count"))
                .isEqualTo("0");
        assertThat(client.get("/nacos/v2/ns/service/list?groupName=blue").at("/data/services/0"))
                .isEqualTo("orders");
    }

    @ParameterizedTest
    @CsvSource({"v2/ns, /data/hosts/0/ip", "v3/client/ns, /data/0/ip"})
    void laterVersionsWrapResponsesInResult(String version, String ipPointer) {
        String path = "/nacos/" + version + "/instance";
        String form = "serviceName=orders&ip=10.0.0.1&port=8080&metadata=%7B%22a%22%3A%22b+c%22%7D";
        Client.Response response =
                client.send("POST", path, form, "Content-Type", "application/x-www-form-urlencoded;charset=UTF-8");

        assertThat(response.body()).isEqualTo("{\"code\":0,\"message\":\"success\",\"data\":\"ok\"}");
        assertThat(registry.instances("orders").get(0).metadata()).containsEntry("a", "b c");
        assertThat(client.get(path + "/list?serviceName=orders").at(ipPointer)).isEqualTo("10.0.0.1");
        assertThat(client.send("DELETE", path + ORDERS, "").at("/data")).isEqualTo("ok");
        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void version3HeartbeatReportsUnknownInstance() {
        String heartbeat = "/nacos/v3/client/ns/instance" + ORDERS + "&heartBeat=true";
        assertThat(client.send("POST", heartbeat, "").at("/code")).isEqualTo("21003");
        client.send("POST", V1_PATH + ORDERS, "");
        assertThat(client.send("POST", heartbeat, "").at("/code")).isEqualTo("0");
    }

    @Test
    void findsInstanceOfOtherProtocolByAddress() {
        registry.register(RegistrationRequest.of("orders", "10.0.0.1", 8080)
                .id("o-1")
                .metadata("weight", "50")
                .build());

        assertThat(client.get(V1_PATH + ORDERS).at("/weight")).isEqualTo("0.5");
        client.send("DELETE", V1_PATH + ORDERS, "");

        assertThat(registry.instances("orders")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"port=0, port", "weight=heavy, weight", "metadata=x, metadata", "metadata=%7B, body", "ip=0.0.0.0, ip"})
    void rejectsInvalidRequests(String parameter, String field) {
        String name = parameter.substring(0, parameter.indexOf('='));
        String otherParameters = ORDERS.replaceAll("&" + name + "=[^&]*", "");

        Client.Response response = client.send("POST", V1_PATH + otherParameters + "&" + parameter, "");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.at("/field")).isEqualTo(field);
    }

    @Test
    void usesLoginPasswordAsToken() {
        try (MockRegistry securedRegistry =
                MockRegistry.builder().token("s3cret").start()) {
            Client securedClient = new Client(securedRegistry);
            String services = "/nacos/v1/ns/service/list?pageNo=1&pageSize=9";
            assertThat(securedClient.get(services).status()).isEqualTo(401);

            String login = "/nacos/v1/auth/users/login?username=ann&password=";
            String validToken = securedClient.send("POST", login + "s3cret", "").at("/accessToken");
            String wrongToken = securedClient.send("POST", login + "guess", "").at("/accessToken");

            assertThat(securedClient
                            .get(services + "&accessToken=" + validToken)
                            .status())
                    .isEqualTo(200);
            assertThat(securedClient
                            .get(services + "&accessToken=" + wrongToken)
                            .status())
                    .isEqualTo(401);
        }
    }
}
