package io.rollcall.mock.internal.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegistrationRequest;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NacosHttpTest {
    private static final String FIRST = "/nacos/v1/ns/instance";
    private static final String ORDERS = "?serviceName=DEFAULT_GROUP%40%40orders&ip=10.0.0.1&port=8080";

    private final VirtualClock clock = VirtualClock.create();
    private final MockRegistry registry = MockRegistry.builder().clock(clock).start();
    private final Client client = new Client(registry);

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void anInstanceThatIsSilentIsUnhealthyAfter15SecondsAndGoneAfter30() {
        assertThat(client.send("POST", FIRST + ORDERS, "").body()).isEqualTo("ok");
        assertThat(client.get(FIRST + "/list" + ORDERS).at("/hosts/0/healthy")).isEqualTo("true");

        clock.advance(Duration.ofSeconds(17));
        assertThat(client.get(FIRST + "/list" + ORDERS).at("/hosts/0/healthy")).isEqualTo("false");
        assertThat(client.get(FIRST + "/list" + ORDERS + "&healthyOnly=true")
                        .json()
                        .at("/hosts"))
                .isEmpty();
        assertThat(client.put(FIRST + "/beat" + ORDERS).at("/code")).isEqualTo("10200");
        assertThat(client.get(FIRST + "/list" + ORDERS).at("/hosts/0/healthy")).isEqualTo("true");

        clock.advance(Duration.ofSeconds(31));
        assertThat(registry.instances("orders")).isEmpty();
        assertThat(client.put(FIRST + "/beat" + ORDERS).at("/code")).isEqualTo("20404");
    }

    @Test
    void separatesGroupsNamespacesAndClusters() {
        client.send("POST", FIRST + ORDERS, "");
        client.send("POST", FIRST + ORDERS.replace("DEFAULT_GROUP", "blue") + "&clusterName=east", "");
        client.send("POST", FIRST + ORDERS + "&namespaceId=test", "");

        assertThat(registry.instances("orders")).hasSize(3);
        assertThat(client.get(FIRST + "/list?serviceName=blue%40%40orders")
                        .json()
                        .at("/hosts"))
                .hasSize(1);
        assertThat(client.get(FIRST + "/list?serviceName=blue%40%40orders&clusters=west")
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
    void laterVersionsWrapResponsesInResult(String version, String first) {
        String path = "/nacos/" + version + "/instance";
        String form = "serviceName=orders&ip=10.0.0.1&port=8080&metadata=%7B%22a%22%3A%22b+c%22%7D";
        Client.Answer registered =
                client.send("POST", path, form, "Content-Type", "application/x-www-form-urlencoded;charset=UTF-8");

        assertThat(registered.body()).isEqualTo("{\"code\":0,\"message\":\"success\",\"data\":\"ok\"}");
        assertThat(registry.instances("orders").get(0).metadata()).containsEntry("a", "b c");
        assertThat(client.get(path + "/list?serviceName=orders").at(first)).isEqualTo("10.0.0.1");
        assertThat(client.send("DELETE", path + ORDERS, "").at("/data")).isEqualTo("ok");
        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void version3HeartbeatReportsUnknownInstance() {
        String heartbeat = "/nacos/v3/client/ns/instance" + ORDERS + "&heartBeat=true";
        assertThat(client.send("POST", heartbeat, "").at("/code")).isEqualTo("21003");
        client.send("POST", FIRST + ORDERS, "");
        assertThat(client.send("POST", heartbeat, "").at("/code")).isEqualTo("0");
    }

    @Test
    void anInstanceOfAnotherProtocolIsKnownByItsAddress() {
        registry.register(RegistrationRequest.of("orders", "10.0.0.1", 8080)
                .id("o-1")
                .metadata("weight", "50")
                .build());

        assertThat(client.get(FIRST + ORDERS).at("/weight")).isEqualTo("0.5");
        client.send("DELETE", FIRST + ORDERS, "");

        assertThat(registry.instances("orders")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"port=0, port", "weight=heavy, weight", "metadata=x, metadata", "metadata=%7B, body", "ip=0.0.0.0, ip"})
    void rejectsInvalidRequests(String parameter, String field) {
        String name = parameter.substring(0, parameter.indexOf('='));
        String others = ORDERS.replaceAll("&" + name + "=[^&]*", "");

        Client.Answer answer = client.send("POST", FIRST + others + "&" + parameter, "");

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.at("/field")).isEqualTo(field);
    }

    @Test
    void theTokenIsThePasswordOfALogin() {
        try (MockRegistry guarded = MockRegistry.builder().token("s3cret").start()) {
            Client anonymous = new Client(guarded);
            String services = "/nacos/v1/ns/service/list?pageNo=1&pageSize=9";
            assertThat(anonymous.get(services).status()).isEqualTo(401);

            String login = "/nacos/v1/auth/users/login?username=ann&password=";
            String right = anonymous.send("POST", login + "s3cret", "").at("/accessToken");
            String wrong = anonymous.send("POST", login + "guess", "").at("/accessToken");

            assertThat(anonymous.get(services + "&accessToken=" + right).status())
                    .isEqualTo(200);
            assertThat(anonymous.get(services + "&accessToken=" + wrong).status())
                    .isEqualTo(401);
        }
    }
}
