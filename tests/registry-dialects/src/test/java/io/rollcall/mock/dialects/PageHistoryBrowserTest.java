package io.rollcall.mock.dialects;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.request.Operation;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Tests that the web UI tells what has happened, and who has caused it. */
class PageHistoryBrowserTest extends AbstractPageTest {
    @Test
    void countsConfiguredInstancesAsRestored(@TempDir Path folder) {
        MockRegistryBuilder builder = MockRegistry.builder()
                .dataDirectory(folder)
                .staticInstance(instance("orders", "o-1").build())
                .staticInstance(instance("orders", "o-2").build());
        startOnFixedPort(builder);
        register("users", "u-1");
        restartAs(builder);

        open(registry);

        awaitChanges("the registry restarted and restored 3 instances");
    }

    @Test
    void listsSpacedChangesAlikeWhenLiveHiddenAndReloaded() {
        VirtualClock clock = VirtualClock.create();
        replaceRegistry(
                MockRegistry.builder().clock(clock).ttl(Duration.ofMinutes(1)).start());
        open(registry);
        List<String> liveLines;
        try {
            browser.openTab();
            open(registry);
            for (int i = 1; i <= 8; i++) {
                if (i <= 4) {
                    register("orders", "o-" + i);
                }
                clock.advance(Duration.ofSeconds(14));
                int lineCount = i;
                eventually(() -> assertThat(changes("#log li")).hasSize(lineCount));
            }
            liveLines = browser.texts("#log li");
        } finally {
            browser.returnToFirstTab();
        }

        assertThat(liveLines.getFirst()).endsWith("orders: o-4 expired: no heartbeat for 60 s");
        awaitTexts("#log li", liveLines.toArray(String[]::new));
        open(registry);
        assertThat(browser.texts("#log li")).isEqualTo(liveLines);
    }

    @Test
    void drainsAndResumesAddedInstance() {
        String id = registry.add("orders", "http://127.0.0.1:8080").id();
        open(registry);
        awaitTexts(".lease .left", "never expires");

        browser.find(".act button").sendKeys(Keys.ENTER);
        awaitTexts("td.status", "DRAINING\nby operator");
        assertThat(registry.instances("orders").getFirst().status()).isEqualTo(RegisteredStatus.DRAINING);

        browser.find(".act button").sendKeys(Keys.ENTER);
        awaitTexts("td.status", "UP");
        assertThat(changes("#log li")).contains("orders: " + id + " UP → DRAINING by an operator");
    }

    @Test
    void namesInjectedLossOfLease() throws Exception {
        register("orders", "o-1");
        open(registry);
        registry.faults().on(Operation.HEARTBEAT).loseLease().once();

        send("PUT", "/services/orders/instances/o-1/heartbeat", "{}");

        awaitChanges("orders: o-1 lost its lease through an injected fault", "orders: o-1 joined");
    }

    @Test
    void showsNewFaultThatHasIdOfOneBeforeRestart() {
        startOnFixedPort(MockRegistry.builder());
        registry.faults().on(Operation.SERVICES).respond(503).untilCleared();
        open(registry);
        try {
            browser.openTab();
            restartAs(MockRegistry.builder());
            registry.faults().on(Operation.HEARTBEAT).respond(500).untilCleared();
        } finally {
            browser.returnToFirstTab();
        }

        eventually(() -> assertThat(browser.texts("#ordered li"))
                .singleElement()
                .asString()
                .contains("respond 500"));
    }

    @Test
    void endsHangingRequestIfClientLeavesOrFaultIsCleared() throws IOException {
        open(registry);
        try (Socket _ = sendHangingRequest()) {
            awaitTexts("#ordered small", "1 request so far");
        }
        awaitTexts("#ordered li");

        try (Socket client = sendHangingRequest()) {
            awaitTexts("#ordered small", "1 request so far");
            browser.find("#ordered button").sendKeys(Keys.ENTER);

            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    private Socket sendHangingRequest() throws IOException {
        registry.faults().on(Operation.SERVICES).hang().once();
        Socket client = new Socket("127.0.0.1", registry.port());
        client.setSoTimeout(60_000);
        client.getOutputStream().write("GET /services HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(US_ASCII));
        return client;
    }

    @Test
    void keepsFailedRequestAmongManyThatSucceed() throws Exception {
        registry.faults().on(Operation.SERVICES).respond(503).once();
        for (int i = 0; i < 150; i++) {
            send("GET", "/services", "");
        }
        open(registry);

        browser.find("#see-requests").click();

        assertThat(browser.texts("#received .badge")).hasSize(101).endsWith("503");
    }

    @Test
    void suggestsTwoCommandsThatRegisterDifferentInstances() {
        open(registry);

        assertThat(browser.find("#cli").getText()).contains("--port 8080");
        assertThat(browser.find("#curl").getText()).contains("\"port\":8081");
    }
}
