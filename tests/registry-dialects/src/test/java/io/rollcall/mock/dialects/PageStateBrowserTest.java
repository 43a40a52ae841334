package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** Tests what the web UI says about changes, leases and the state of the registry, on a virtual clock. */
class PageStateBrowserTest extends AbstractPageTest {
    private VirtualClock clock;

    @BeforeEach
    void useVirtualClock() {
        clock = VirtualClock.create();
        replaceRegistry(MockRegistry.builder().clock(clock).start());
    }

    @Test
    void listsChangesRegardlessOfPageAndSearch() {
        IntStream.range(0, 30).forEach(i -> register("svc-%02d".formatted(i), "i-" + i));
        open(registry);

        register("svc-29", "new");

        // The first service of the second page moves up to the first page.
        registry.deregister("svc-00", "i-0");
        eventually(() -> assertThat(browser.texts("h2")).contains("svc-25"));
        browser.find("#find").sendKeys("svc-28");
        awaitTexts("#services h2", "svc-28");
        register("svc-01", "i-1", "env", "prod");
        eventually(() -> assertThat(changes("#log li"))
                .startsWith("svc-01: i-1 changed its metadata", "svc-00: i-0 left", "svc-29: new joined"));
    }

    @Test
    void countsChangesThatRegistryNoLongerKeeps() {
        open(registry);
        try {
            browser.openTab();
            open(registry);
            IntStream.range(0, 250).forEach(i -> register("fleet", "f-" + i));
        } finally {
            browser.returnToFirstTab();
        }

        awaitChanges("fleet: 200 instances joined", "skipped 50 changes");
    }

    @Test
    void reportsWhyInstanceExpired() {
        register("orders", "o-1");
        register("orders", "o-2", "lease.ttlMillis", "15000", "lease.graceMillis", "25000");
        open(registry);

        browser.find(".act button:last-child").click();
        awaitChanges("orders: o-1 expired on request", "orders: o-2 joined", "orders: o-1 joined");

        clock.advance(Duration.ofSeconds(45));
        awaitChanges(
                "orders: o-2 expired: no heartbeat for 40 s",
                "orders: o-2 became suspect: heartbeats are missing",
                "orders: o-1 expired on request",
                "orders: o-2 joined",
                "orders: o-1 joined");
    }

    @Test
    void keepsLeaseOnDrainAndResume() {
        register("orders", "o-1");
        clock.advance(Duration.ofSeconds(20));
        open(registry);

        for (String status : List.of("DRAINING", "UP")) {
            browser.find(".act button").sendKeys(Keys.ENTER);
            awaitTexts(".badge", status);
            awaitTexts(".lease .left", "10 s left");
        }
    }

    private void registerInEureka() throws Exception {
        send("POST", "/eureka/apps/ORDERS", """
                {"instance": {"instanceId": "o-1", "app": "ORDERS", "hostName": "10.0.0.1", "ipAddr": "10.0.0.1",
                 "port": {"$": 8080, "@enabled": "true"}, "status": "UP",
                 "dataCenterInfo": {"@class": "com.netflix.appinfo.MyDataCenterInfo", "name": "MyOwn"},
                 "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": 100}}}""");
    }

    @Test
    void usesLeaseTimingOfEurekaInstance() throws Exception {
        registerInEureka();
        clock.advance(Duration.ofSeconds(25));
        open(registry);

        awaitTexts(".lease small", "heartbeat 25 s ago");
        assertThat(browser.run("return document.querySelector('.bar i').style.width"))
                .isEqualTo("75%");

        clock.advance(Duration.ofSeconds(25));
        awaitTexts(".lease small", "late: heartbeat 50 s ago");
    }

    @Test
    void usesTtlOfConsulCheck() throws Exception {
        send("PUT", "/v1/agent/service/register", """
                {"Name": "orders", "Address": "10.0.0.1", "Port": 8080, "Check": {"TTL": "30s", "Status": "passing"}}""");
        clock.advance(Duration.ofSeconds(25));
        open(registry);

        awaitTexts(".lease small", "heartbeat 25 s ago");

        clock.advance(Duration.ofSeconds(10));
        awaitTexts(".lease small", "late: heartbeat 35 s ago");
    }

    @Test
    void showsNoCountdownIfInstanceNeedsNoHeartbeats() throws Exception {
        send("PUT", "/v1/agent/service/register", "{\"Name\":\"orders\",\"Address\":\"10.0.0.1\",\"Port\":8080}");
        send("POST", "/nacos/v1/ns/instance?serviceName=users&ip=10.0.0.1&port=80&ephemeral=false", "");
        clock.advance(Duration.ofMinutes(1));
        open(registry);

        awaitTexts(".lease .left", "never expires", "never expires");
        assertThat(browser.texts(".late")).isEmpty();
    }

    @Test
    void reportsSelfPreservationWhileItLasts() {
        replaceRegistry(MockRegistry.builder()
                .clock(clock)
                .selfPreservation(Duration.ofMinutes(5))
                .start());
        IntStream.range(0, 4).forEach(i -> register("orders", "o-" + i));
        open(registry);
        assertThat(browser.texts("#preserved")).isEmpty();

        clock.advance(Duration.ofSeconds(40));
        eventually(() -> assertThat(browser.texts("#preserved"))
                .singleElement()
                .asString()
                .startsWith("Self-preservation has suspended expiry for 1 service"));

        IntStream.range(0, 4).forEach(i -> register("orders", "o-" + i));
        clock.advance(Duration.ofSeconds(2));
        awaitTexts("#preserved");
    }

    @Test
    void reportsDrainThatHoldsReturningInstance() {
        register("orders", "o-1");
        registry.drain("orders", "o-1", true);
        registry.deregister("orders", "o-1");
        open(registry);

        register("orders", "o-1");
        awaitTexts("td.status small", "by operator");

        registry.drain("orders", "o-1", false);
        awaitTexts("td.status", "UP");
    }

    @Test
    void reportsThatPageIsReadOnly() {
        open(registry);
        assertThat(browser.find("body").getText()).doesNotContain("read-only");

        replaceRegistry(MockRegistry.builder().webUiControls(false).start());
        open(registry);

        assertThat(browser.find("body").getText()).contains("This page is read-only.");
    }

    @Test
    void reportsRestartWithoutInventingJoinsOrHeartbeats(@TempDir Path folder) throws Exception {
        MockRegistryBuilder builder = MockRegistry.builder().clock(clock).dataDirectory(folder);
        startOnFixedPort(builder);
        IntStream.range(0, 290).forEach(i -> register(i < 2 ? "a" : "fleet", "i-" + i));
        open(registry);

        restartAs(builder);

        eventually(() -> assertThat(changes("#log li"))
                .containsExactly(
                        "the registry restarted and restored 290 instances",
                        "fleet: 200 instances joined",
                        "skipped 90 changes"));
        clock.advance(Duration.ofSeconds(5));
        send("PUT", "/services/a/instances/i-1/heartbeat", "{}");
        awaitTexts("#services > :first-child .lease small", "restored 5 s ago", "heartbeat 0 s ago");

        clock.advance(Duration.ofSeconds(25));
        registry.restartEmpty();
        eventually(() -> assertThat(changes("#log li")).startsWith("the registry restarted"));
    }

    @Test
    void reportsNoJoinForInstanceThatRestartLost() {
        register("orders", "o-1");
        registry.restartEmpty();
        registry.reset();
        register("orders", "o-2");

        open(registry);

        awaitChanges("orders: o-2 joined");
    }

    @Test
    void opensDataDirectoryOfEarlierRelease(@TempDir Path folder) throws Exception {
        try (InputStream stored = getClass().getResourceAsStream("/stored-registrations.json")) {
            Files.copy(Objects.requireNonNull(stored), folder.resolve("registrations.json"));
        }
        replaceRegistry(
                MockRegistry.builder().clock(clock).dataDirectory(folder).start());
        open(registry);

        awaitChanges("the registry restarted and restored 3 instances");
        awaitTexts(".rows .badge", "UP", "DRAINING", "DRAINING");
        assertThat(browser.texts(".rows tbody tr").getFirst())
                .contains("o-1", "https://10.0.0.1:8080", "1.4.0", "prod", "70", "owner=Zoë");
        assertThat(registry.instances("orders").getFirst().generation()).isEqualTo(7);

        register("orders", "o-3");
        browser.find("[aria-label='Resume o-2 of orders']").sendKeys(Keys.ENTER);
        browser.find("[aria-label='Resume u-1 of users']").sendKeys(Keys.ENTER);
        awaitTexts("td.status", "UP", "DOWN", "DRAINING\nby operator", "DRAINING");
    }

    @Test
    void reportsRealSilenceAfterSelfPreservation() {
        replaceRegistry(MockRegistry.builder()
                .clock(clock)
                .selfPreservation(Duration.ofMinutes(5))
                .start());
        IntStream.range(0, 3).forEach(i -> register("orders", "o-" + i));
        open(registry);

        clock.advance(Duration.ofMinutes(6));

        eventually(() -> assertThat(changes("#log li:nth-child(-n+3)"))
                .hasSize(3)
                .allMatch(line -> line.endsWith("expired: no heartbeat for 328 s")));
    }

    @Test
    void reportsStatusOfNewGenerationAndOfDrainedInstance() throws Exception {
        register("orders", "o-1");
        open(registry);

        registry.register(instance("orders", "o-1")
                .generation(2)
                .status(RegisteredStatus.DOWN)
                .build());
        send("PUT", "/services/orders/instances/o-1/heartbeat", "{\"status\":\"UP\"}");
        registry.drain("orders", "o-1", true);
        send("PUT", "/services/orders/instances/o-1/heartbeat", "{\"status\":\"DOWN\"}");

        awaitChanges(
                "orders: o-1 reported DOWN while drained",
                "orders: o-1 UP → DRAINING by an operator",
                "orders: o-1 DOWN → UP",
                "orders: o-1 registered again, UP → DOWN",
                "orders: o-1 joined");
    }

    @ParameterizedTest
    @ValueSource(strings = {"native", "eureka", "consul"})
    void resumesToStatusBeforeDrain(String protocol) throws Exception {
        switch (protocol) {
            case "eureka" -> {
                registerInEureka();
                send("PUT", "/eureka/apps/ORDERS/o-1/status?value=OUT_OF_SERVICE", "");
            }
            case "consul" -> {
                send("PUT", "/v1/agent/service/register", """
                        {"Name": "orders", "ID": "o-1", "Address": "10.0.0.1", "Port": 8080}""");
                send("PUT", "/v1/agent/service/maintenance/o-1?enable=true", "");
            }
            default ->
                registry.register(instance("orders", "o-1")
                        .status(RegisteredStatus.DRAINING)
                        .build());
        }
        List<RegisteredInstance> instancesBeforeDrain = registry.instances();
        open(registry);

        browser.find(".act button").sendKeys(Keys.ENTER);
        awaitTexts(".act button", "Resume", "Expire");
        browser.find(".act button").sendKeys(Keys.ENTER);
        awaitTexts(".act button", "Drain", "Expire");
        // Another tab may still show the button.
        assertThat(send("PUT", "/page/services/orders/instances/o-1/resume", ""))
                .isEqualTo(204);

        awaitTexts("td.status", "DRAINING");
        assertThat(registry.instances()).isEqualTo(instancesBeforeDrain);
    }

    @Test
    void dimsSquareOfCollapsedCardWhileInstanceIsLate() throws Exception {
        register("orders", "o-1");
        open(registry);
        browser.find("#services summary").click();
        awaitTexts(".rows tbody tr");

        clock.advance(Duration.ofSeconds(20));
        eventually(() -> assertThat(browser.texts(".fleet .late")).hasSize(1));

        send("PUT", "/services/orders/instances/o-1/heartbeat", "{}");
        awaitTexts(".fleet .late");
    }

    @Test
    void keepsChangesAfterReload() {
        open(registry);
        register("orders", "o-1");
        awaitChanges("orders: o-1 joined");

        open(registry);

        awaitChanges("orders: o-1 joined");
    }

    @Test
    void asksForNewTokenWithoutReportingOutage() {
        startOnFixedPort(MockRegistry.builder());
        open(registry);
        registry.stop();
        awaitTexts("#state", "connection lost");

        restartAs(MockRegistry.builder().token("s3cret"));

        awaitTexts("#state", "locked");
        assertThat(browser.texts("#lost")).isEmpty();
        assertThat(browser.title()).doesNotContain("lost");
        browser.find("#token").sendKeys("s3cret", Keys.ENTER);
        awaitTexts("#state", "live");
    }

    @Test
    void showsWhyRegistryRejectsStream() throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(registry.uri().resolve("/page/state")).build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            try {
                for (int i = 0; i < 16; i++) {
                    InputStream stream = client.send(request, HttpResponse.BodyHandlers.ofInputStream())
                            .body();
                    assertThat(stream.read()).isNotNegative();
                }
                browser.open(registry.uri() + "/");

                awaitTexts("#state", "rejected");
                assertThat(browser.find("#lost").getText())
                        .contains("16 are open", "Close the web UI in another browser tab.")
                        .doesNotContain("not responded");
            } finally {
                client.shutdownNow();
            }
        }
        awaitTexts("#state", "live");
        assertThat(browser.texts("#lost")).isEmpty();
    }

    @Test
    void leavesRequestsIfRegistryRestartsReadOnly() {
        startOnFixedPort(MockRegistry.builder());
        open(registry);
        browser.find("#see-requests").click();

        restartAs(MockRegistry.builder().clock(clock).webUiControls(false));
        register("orders", "o-1");

        awaitTexts("#services h2", "orders");
        assertThat(browser.texts("#journal")).isEmpty();
    }
}
