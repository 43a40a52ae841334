package io.rollcall.mock.internal.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EurekaHttpTest {
    private static final String ORDERS = "/eureka/apps/ORDERS";
    private static final String INSTANCE_PATH = ORDERS + "/host:orders:8080";

    private final VirtualClock clock = VirtualClock.create();

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().clock(clock).start();

    private final Client client = new Client(registry);

    private int register(String fields) {
        return client.json(
                        "POST",
                        ORDERS,
                        "{'instance':{" + fields
                                + "'instanceId':'host:orders:8080','hostName':'host','ipAddr':'10.0.0.1','app':'ORDERS',"
                                + "'port':{'$':8080,'@enabled':'true'},'dataCenterInfo':{'@class':'com.netflix.appinfo.MyDataCenterInfo','name':'MyOwn'}}}")
                .status();
    }

    private RegisteredInstance registeredInstance() {
        return registry.instances("orders").get(0);
    }

    @Test
    void preservesEurekaFields() {
        assertThat(register(
                        "'vipAddress':'orders','homePageUrl':'http://host/','metadata':{'zone':'a','weight':'heavy'},"))
                .isEqualTo(204);

        assertThat(registeredInstance().ip()).isEqualTo("host");
        assertThat(registeredInstance().metadata()).containsEntry("zone", "a").doesNotContainKey("weight");
        Client.Response response = client.get(INSTANCE_PATH);
        assertThat(response.at("/instance/instanceId")).isEqualTo("host:orders:8080");
        assertThat(response.at("/instance/ipAddr")).isEqualTo("10.0.0.1");
        assertThat(response.at("/instance/homePageUrl")).isEqualTo("http://host/");
        assertThat(response.json().at("/instance/metadata")).hasToString("{\"weight\":\"heavy\",\"zone\":\"a\"}");
    }

    @Test
    void xmlIsReadAndWritten() {
        int status = client.send(
                        "POST",
                        "/eureka/v2/apps/ORDERS",
                        "<instance><instanceId>i</instanceId><hostName>host</hostName><app>ORDERS</app>"
                                + "<ipAddr>10.0.0.1</ipAddr><port enabled=\"false\">80</port>"
                                + "<securePort enabled=\"true\">8443</securePort>"
                                + "<dataCenterInfo class=\"x\"><name>MyOwn</name></dataCenterInfo>"
                                + "<metadata><note>a &amp; b</note></metadata></instance>",
                        "Content-Type",
                        "application/xml")
                .status();

        assertThat(status).isEqualTo(204);
        assertThat(registeredInstance().port()).isEqualTo(8443);
        assertThat(registeredInstance().secure()).isTrue();
        assertThat(client.send("GET", "/eureka/apps", "").body())
                .contains("<note>a &amp; b</note>", "<securePort enabled=\"true\">8443</securePort>");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<!DOCTYPE a [<!ENTITY x SYSTEM \"file:///etc/hostname\">]><instance><hostName>&x;</hostName></instance>",
                "<!DOCTYPE a [<!ENTITY x \"xx\"><!ENTITY y \"&x;&x;\">]><instance><hostName>&y;</hostName></instance>",
                "<instance><hostName>&x;</hostName></instance>",
                "<!DOCTYPE a [\1]><instance/>",
                "<instance>",
                "{}",
                "<a><a><a><a><a><a><a><a><a><a><a><a><a><a><a><a><a/></a></a></a></a></a></a></a></a></a></a></a></a></a></a></a></a>"
            })
    void rejectsMalformedXmlAndCustomEntities(String xml) {
        Client.Response response = client.send("POST", ORDERS, xml, "Content-Type", "application/xml");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.at("/detail")).contains("expected: one XML element without a DTD");
    }

    @Test
    void usesLeaseDurationFromClient() {
        register("'leaseInfo':{'durationInSecs':90},");
        clock.advance(Duration.ofSeconds(80));
        assertThat(client.put(INSTANCE_PATH).status()).isEqualTo(200);

        clock.advance(Duration.ofSeconds(89));
        assertThat(registry.instances("orders")).hasSize(1);
        clock.advance(Duration.ofSeconds(2));

        assertThat(registry.instances("orders")).isEmpty();
        assertThat(client.put(INSTANCE_PATH).status()).isEqualTo(404);
    }

    @Test
    void leaseDurationSurvivesRestart() {
        register("'leaseInfo':{'durationInSecs':90},");

        registry.restart();
        clock.advance(Duration.ofSeconds(80));

        assertThat(client.put(INSTANCE_PATH).status()).isEqualTo(200);
    }

    @Test
    void rejectsRenewalWithNewerDirtyTimestamp() {
        register("'lastDirtyTimestamp':'1000',");

        assertThat(client.put(INSTANCE_PATH + "?lastDirtyTimestamp=999").status())
                .isEqualTo(200);
        assertThat(client.put(INSTANCE_PATH + "?lastDirtyTimestamp=1000").status())
                .isEqualTo(200);
        assertThat(client.put(INSTANCE_PATH + "?lastDirtyTimestamp=1001").status())
                .isEqualTo(404);
    }

    @Test
    void keepsStatusOverrideUntilRemoved() {
        register("'status':'UP',");

        assertThat(client.put(INSTANCE_PATH + "/status?value=OUT_OF_SERVICE").status())
                .isEqualTo(200);
        register("'status':'UP',");
        assertThat(registeredInstance().status()).isEqualTo(RegisteredStatus.DRAINING);
        assertThat(client.get(INSTANCE_PATH).at("/instance/status")).isEqualTo("OUT_OF_SERVICE");
        register("'status':'DOWN',");
        assertThat(registeredInstance().status()).isEqualTo(RegisteredStatus.DOWN);

        assertThat(client.send("DELETE", INSTANCE_PATH + "/status", "").status())
                .isEqualTo(200);
        assertThat(client.put(INSTANCE_PATH).status())
                .as("it has to say what it is")
                .isEqualTo(404);
        register("'status':'UP',");
        assertThat(registeredInstance().status()).isEqualTo(RegisteredStatus.UP);
        assertThat(client.put(INSTANCE_PATH).status()).isEqualTo(200);
    }

    @Test
    void listsChangesOfLastThreeMinutesInDelta() {
        register("");
        Client.Response additionDelta = client.get("/eureka/apps/delta");
        assertThat(additionDelta.at("/applications/application/0/instance/0/actionType"))
                .isEqualTo("ADDED");
        assertThat(additionDelta.at("/applications/apps__hashcode")).isEqualTo("UP_1_");

        client.put(INSTANCE_PATH + "/metadata?color=blue");
        assertThat(client.get("/eureka/apps/delta").at("/applications/application/0/instance/0/actionType"))
                .isEqualTo("MODIFIED");
        client.send("DELETE", INSTANCE_PATH, "");
        Client.Response deletionDelta = client.get("/eureka/apps/delta");
        assertThat(deletionDelta.at("/applications/application/0/instance/0/actionType"))
                .isEqualTo("DELETED");
        assertThat(deletionDelta.at("/applications/apps__hashcode")).isEmpty();

        clock.advance(Duration.ofSeconds(181));
        assertThat(client.get("/eureka/apps/delta").json().at("/applications/application"))
                .isEmpty();
    }

    @Test
    void instancesAreFoundByIdAndByVirtualAddress() {
        register("'vipAddress':'orders,shop',");

        assertThat(client.get("/eureka/instances/host:orders:8080").status()).isEqualTo(200);
        assertThat(client.get("/eureka/vips/shop").json().at("/applications/application"))
                .hasSize(1);
        assertThat(client.get("/eureka/vips/other").json().at("/applications/application"))
                .isEmpty();
        assertThat(client.get("/eureka/apps/OTHER").status()).isEqualTo(404);
    }

    @Test
    void rejectsMismatchedAppOrMissingHost() {
        assertThat(client.json(
                                "POST",
                                "/eureka/apps/USERS",
                                "{'instance':{'hostName':'h','ipAddr':'h','app':'ORDERS'}}")
                        .at("/detail"))
                .isEqualTo("app: ORDERS (expected: the application of the path, USERS)");
        assertThat(client.json("POST", ORDERS, "{'instance':{'app':'ORDERS'}}").at("/field"))
                .isEqualTo("hostName");
    }
}
