package io.rollcall.mock.internal.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EurekaHttpTest {
    private static final String ORDERS = "/eureka/apps/ORDERS";
    private static final String ID = ORDERS + "/host:orders:8080";

    private final VirtualClock clock = VirtualClock.create();
    private final MockRegistry registry = MockRegistry.builder().clock(clock).start();
    private final Client client = new Client(registry);

    @AfterEach
    void close() {
        registry.close();
    }

    private int register(String fields) {
        return client.json(
                        "POST",
                        ORDERS,
                        "{'instance':{" + fields
                                + "'instanceId':'host:orders:8080','hostName':'host','ipAddr':'10.0.0.1','app':'ORDERS',"
                                + "'port':{'$':8080,'@enabled':'true'},'dataCenterInfo':{'@class':'com.netflix.appinfo.MyDataCenterInfo','name':'MyOwn'}}}")
                .status();
    }

    private RegisteredInstance registered() {
        return registry.instances("orders").get(0);
    }

    @Test
    void preservesEurekaFields() {
        assertThat(register(
                        "'vipAddress':'orders','homePageUrl':'http://host/','metadata':{'zone':'a','weight':'heavy'},"))
                .isEqualTo(204);

        assertThat(registered().ip()).isEqualTo("host");
        assertThat(registered().metadata()).containsEntry("zone", "a").doesNotContainKey("weight");
        Client.Answer answer = client.get(ID);
        assertThat(answer.at("/instance/instanceId")).isEqualTo("host:orders:8080");
        assertThat(answer.at("/instance/ipAddr")).isEqualTo("10.0.0.1");
        assertThat(answer.at("/instance/homePageUrl")).isEqualTo("http://host/");
        assertThat(answer.json().at("/instance/metadata")).hasToString("{\"weight\":\"heavy\",\"zone\":\"a\"}");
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
        assertThat(registered().port()).isEqualTo(8443);
        assertThat(registered().secure()).isTrue();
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
        Client.Answer answer = client.send("POST", ORDERS, xml, "Content-Type", "application/xml");

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.at("/detail")).contains("expected: one XML element without a DTD");
    }

    @Test
    void usesLeaseDurationFromClient() {
        register("'leaseInfo':{'durationInSecs':90},");
        clock.advance(Duration.ofSeconds(80));
        assertThat(client.put(ID).status()).isEqualTo(200);

        clock.advance(Duration.ofSeconds(89));
        assertThat(registry.instances("orders")).hasSize(1);
        clock.advance(Duration.ofSeconds(2));

        assertThat(registry.instances("orders")).isEmpty();
        assertThat(client.put(ID).status()).isEqualTo(404);
    }

    @Test
    void leaseDurationSurvivesRestart() {
        register("'leaseInfo':{'durationInSecs':90},");

        registry.restart();
        clock.advance(Duration.ofSeconds(80));

        assertThat(client.put(ID).status()).isEqualTo(200);
    }

    @Test
    void rejectsRenewalWithNewerDirtyTimestamp() {
        register("'lastDirtyTimestamp':'1000',");

        assertThat(client.put(ID + "?lastDirtyTimestamp=999").status()).isEqualTo(200);
        assertThat(client.put(ID + "?lastDirtyTimestamp=1000").status()).isEqualTo(200);
        assertThat(client.put(ID + "?lastDirtyTimestamp=1001").status()).isEqualTo(404);
    }

    @Test
    void anOverriddenStatusOutlivesRegistrationsUntilItIsRemoved() {
        register("'status':'UP',");

        assertThat(client.put(ID + "/status?value=OUT_OF_SERVICE").status()).isEqualTo(200);
        register("'status':'UP',");
        assertThat(registered().status()).isEqualTo(RegisteredStatus.DRAINING);
        assertThat(client.get(ID).at("/instance/status")).isEqualTo("OUT_OF_SERVICE");
        register("'status':'DOWN',");
        assertThat(registered().status()).isEqualTo(RegisteredStatus.DOWN);

        assertThat(client.send("DELETE", ID + "/status", "").status()).isEqualTo(200);
        assertThat(client.put(ID).status()).as("it has to say what it is").isEqualTo(404);
        register("'status':'UP',");
        assertThat(registered().status()).isEqualTo(RegisteredStatus.UP);
        assertThat(client.put(ID).status()).isEqualTo(200);
    }

    @Test
    void aDeltaHasTheChangesOfThreeMinutes() {
        register("");
        Client.Answer added = client.get("/eureka/apps/delta");
        assertThat(added.at("/applications/application/0/instance/0/actionType"))
                .isEqualTo("ADDED");
        assertThat(added.at("/applications/apps__hashcode")).isEqualTo("UP_1_");

        client.put(ID + "/metadata?color=blue");
        assertThat(client.get("/eureka/apps/delta").at("/applications/application/0/instance/0/actionType"))
                .isEqualTo("MODIFIED");
        client.send("DELETE", ID, "");
        Client.Answer deleted = client.get("/eureka/apps/delta");
        assertThat(deleted.at("/applications/application/0/instance/0/actionType"))
                .isEqualTo("DELETED");
        assertThat(deleted.at("/applications/apps__hashcode")).isEmpty();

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
    void theApplicationOfThePathAndOfTheBodyMustBeTheSame() {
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
