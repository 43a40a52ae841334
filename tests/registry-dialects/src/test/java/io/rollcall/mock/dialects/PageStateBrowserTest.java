package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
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
        awaitChanges("svc-29: new joined");

        // The first service of the second page moves up to the first page.
        registry.deregister("svc-00", "i-0");
        eventually(() -> assertThat(browser.texts("h2")).contains("svc-25"));
        browser.find("#find").sendKeys("svc-28");
        awaitTexts("#services h2", "svc-28");
        register("svc-01", "i-1", "env", "prod");
        awaitChanges("svc-01: i-1 changed its metadata", "svc-00: i-0 left", "svc-29: new joined");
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
        awaitChanges("orders: o-1 expired on request");

        clock.advance(Duration.ofSeconds(45));
        awaitChanges(
                "orders: o-2 expired: no heartbeat for 40 s",
                "orders: o-2 became suspect: heartbeats are missing",
                "orders: o-1 expired on request");
    }

    private void awaitChanges(String... changes) {
        eventually(() -> assertThat(browser.texts("#log li"))
                .map(line -> line.substring("00:00:00".length()))
                .containsExactly(changes));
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

    @Test
    void usesLeaseTimingOfEurekaInstance() throws Exception {
        send("POST", "/eureka/apps/ORDERS", """
                {"instance": {"instanceId": "o-1", "app": "ORDERS", "hostName": "10.0.0.1", "ipAddr": "10.0.0.1",
                 "port": {"$": 8080, "@enabled": "true"}, "status": "UP",
                 "dataCenterInfo": {"@class": "com.netflix.appinfo.MyDataCenterInfo", "name": "MyOwn"},
                 "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": 100}}}""");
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
        awaitTexts("td.status small", "held by an operator’s drain");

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
}
