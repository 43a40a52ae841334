package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Tests the web UI in a real browser against a real registry. Each test opens the page once and never reloads. */
class PageBrowserTest extends AbstractPageTest {
    private static final Duration SHORT_TTL = Duration.ofSeconds(3);

    private static final String ORDERS =
            "{\"serviceName\":\"orders\",\"instanceId\":\"o-1\",\"ip\":\"10.0.0.1\",\"port\":8080}";

    private void heartbeat(String service, String id, String json) throws IOException, InterruptedException {
        send("PUT", "/services/" + service + "/instances/" + id + "/heartbeat", json);
    }

    @Test
    void showsGettingStartedHintIfRegistryIsEmpty() {
        open(registry);

        assertThat(browser.find("#none").isDisplayed()).isTrue();
        assertThat(browser.find("#cli").getText()).startsWith("./rollcall register ");
        assertThat(browser.texts("#curl")).first().asString().contains(registry.uri() + "/services/register");
        assertThat(browser.accessibilityFaults()).isEmpty();
    }

    @Test
    void showsARegisteredInstanceWithoutReload() {
        open(registry);
        register("orders", "o-1", "version", "1.4.0", "env", "prod", "weight", "70", "team", "checkout");

        eventually(() -> assertThat(browser.texts("tbody tr"))
                .singleElement()
                .asString()
                .contains(
                        "o-1",
                        "10.0.0.1:8080",
                        "UP",
                        "1.4.0",
                        "prod",
                        "70",
                        "team=checkout",
                        " min left",
                        "heartbeat "));
        assertThat(browser.texts("h2")).contains("orders");
        assertThat(browser.find("#none").isDisplayed()).isFalse();
        assertThat(browser.texts("#log li")).singleElement().asString().endsWith("orders: o-1 joined");
        assertThat(browser.accessibilityFaults()).isEmpty();
    }

    @Test
    void rejectsCrossSiteRegistration() throws IOException {
        String nacos = registry.uri() + "/nacos/v1/ns/instance";
        String form = "serviceName=orders&ip=127.0.0.66&port=80&ephemeral=false";
        try (ForeignPage foreignPage = ForeignPage.start("<a href='" + registry.uri() + "'>the registry</a>")) {
            browser.open(foreignPage.url());
            browser.run("const post = body => fetch('" + nacos + "', {method: 'POST', mode: 'no-cors', body});"
                    + "return post(new URLSearchParams('" + form + "')).then(() => post('" + form + "'))");
            assertThat(browser.requests()).filteredOn(nacos::equals).hasSize(2);
            assertThat(registry.instances()).isEmpty();

            browser.find("a").click();
            eventually(() -> assertThat(browser.find("#none").isDisplayed()).isTrue());
        }
    }

    @Test
    void showsStatusChangeInRow() {
        register("orders", "o-1");
        open(registry);
        eventually(() -> assertThat(browser.texts("td.status")).containsExactly("UP"));

        registry.register(
                instance("orders", "o-1").status(RegisteredStatus.DRAINING).build());

        eventually(() -> assertThat(browser.texts("td.status")).containsExactly("DRAINING"));
        assertThat(browser.texts("#log li")).first().asString().endsWith("orders: o-1 UP → DRAINING");
    }

    @Test
    void removesOnlyDeregisteredInstance() {
        register("orders", "o-1");
        register("orders", "o-2");
        open(registry);
        eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(2));

        registry.deregister("orders", "o-1");

        eventually(() ->
                assertThat(browser.texts("tbody tr")).singleElement().asString().startsWith("o-2"));
        assertThat(browser.texts("#log li")).first().asString().endsWith("orders: o-1 left");
    }

    @Test
    void removesExpiredInstanceAndShowsReason() {
        try (MockRegistry shortTtlRegistry = MockRegistry.builder()
                .ttl(SHORT_TTL)
                .heartbeat(Duration.ofMillis(500))
                .sweepInterval(Duration.ofMillis(100))
                .start()) {
            open(shortTtlRegistry);
            shortTtlRegistry.register(instance("orders", "o-1").build());
            eventually(() -> assertThat(browser.texts("tr.late td.lease small"))
                    .singleElement()
                    .asString()
                    .startsWith("late: heartbeat "));

            eventually(() -> assertThat(browser.find("#none").isDisplayed()).isTrue());
            assertThat(browser.texts("#log li")).first().asString().contains("o-1 expired: no heartbeat for ");
        }
    }

    @Test
    void suspectsAreMarked() {
        try (MockRegistry shortTtlRegistry = MockRegistry.builder()
                .ttl(SHORT_TTL)
                .heartbeat(Duration.ofMillis(500))
                .sweepInterval(Duration.ofMillis(100))
                .selfPreservation(Duration.ofMinutes(5))
                .start()) {
            open(shortTtlRegistry);
            for (int i = 1; i <= 4; i++) {
                shortTtlRegistry.register(instance("orders", "o-" + i).build());
            }

            eventually(() ->
                    assertThat(browser.texts("td.status small")).hasSize(4).containsOnly("suspect"));
            assertThat(browser.texts("summary")).first().asString().contains("4 instances: 4 up, 4 suspect");
            assertThat(browser.texts("#log li"))
                    .anyMatch(line -> line.endsWith("became suspect: heartbeats are missing"))
                    .noneMatch(line -> line.contains("metadata"));
            browser.find("#find").sendKeys("suspect");
            eventually(() ->
                    assertThat(browser.texts("summary")).first().asString().contains("4 of 4 instances"));

            shortTtlRegistry.register(instance("orders", "o-1").build());
            eventually(() -> assertThat(browser.texts("#log li"))
                    .anyMatch(line -> line.endsWith("orders: o-1 is no longer suspect")));
            assertThat(browser.accessibilityFaults()).isEmpty();
        }
    }

    @Test
    void rendersMaliciousMetadataAsText() {
        String script = "<script>window.hacked=1</script>";
        String image = "<img src=x onerror=window.hacked=1>";
        register(
                "constructor",
                "__proto__",
                "version",
                script,
                "env",
                image,
                "__proto__",
                "<b>x</b>",
                "link",
                "javascript:1");
        open(registry);

        eventually(() -> assertThat(browser.texts("tbody tr"))
                .singleElement()
                .asString()
                .contains("__proto__", script, image, "__proto__=<b>x</b>", "link=javascript:1"));
        assertThat(browser.run("return document.querySelectorAll('tbody :is(script, img, svg, b, a)').length"))
                .isEqualTo(0L);
        assertThat(browser.run("return typeof window.hacked")).isEqualTo("undefined");
        assertThat(browser.console()).isEmpty();
    }

    @Test
    void showsOutageAndRecoversAfterRegistryRestart() {
        register("orders", "o-1");
        open(registry);
        eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(1));

        registry.stop();
        eventually(() -> assertThat(browser.texts("#state")).containsExactly("connection lost"));
        assertThat(browser.find("#lost").getText()).startsWith("The registry has not responded since ");
        assertThat(browser.title()).startsWith("lost");
        assertThat(browser.texts("tbody tr")).hasSize(1);

        registry.restartEmpty();
        eventually(() -> assertThat(browser.texts("#state")).containsExactly("live"));
        assertThat(browser.find("#lost").isDisplayed()).isFalse();
        assertThat(browser.texts("tbody tr")).isEmpty();
        register("orders", "o-2");
        eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(1));
    }

    @Test
    void showsAndFiltersTwoHundredInstancesWithoutErrorsOrExternalRequests() {
        for (int i = 0; i < 200; i++) {
            register("fleet", "fleet-%03d".formatted(i), "version", "1.0." + i % 5);
        }
        open(registry);
        eventually(() -> assertThat(browser.run("return document.querySelectorAll('tbody tr').length"))
                .isEqualTo(200L));
        assertThat(browser.run("return document.querySelectorAll('.fleet i').length"))
                .isEqualTo(200L);

        browser.find("#find").sendKeys("fleet-19");
        eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(10));

        assertThat(browser.texts("summary")).first().asString().contains("10 of 200 instances: 10 up");
        assertThat(browser.console()).isEmpty();
        assertThat(browser.requests())
                .isNotEmpty()
                .allMatch(url -> url.startsWith(registry.uri() + "/") || url.startsWith("data:image/svg+xml"));
    }

    @Test
    void injectsAndClearsFaultByKeyboard() throws Exception {
        register("orders", "o-1");
        open(registry);

        browser.find("#order").sendKeys(Keys.ENTER);
        assertThat(browser.find("#fault").isDisplayed()).isTrue();
        assertThat(browser.accessibilityFaults()).isEmpty();
        browser.find("#operation").sendKeys("lists of s");
        browser.find("#end").sendKeys("until");
        browser.find("#status").sendKeys(Keys.ENTER);

        eventually(() -> assertThat(browser.texts("#ordered li"))
                .singleElement()
                .asString()
                .contains("services: respond 503", "0 requests so far"));
        assertThat(browser.find("#fault").isDisplayed()).isFalse();
        assertThat(send("GET", "/services", "")).isEqualTo(503);
        eventually(() -> assertThat(browser.texts("#ordered small")).containsExactly("1 request so far"));

        browser.find("#ordered button").sendKeys(Keys.ENTER);
        eventually(() -> assertThat(browser.texts("#ordered li")).isEmpty());
        assertThat(registry.faults().active()).isEmpty();
        assertThat(browser.run("return document.activeElement.id")).isEqualTo("order");
    }

    @Test
    void offersOnlyApplicableFaultEffects() {
        open(registry);
        browser.find("#order").click();

        browser.find("#operation [value=HEARTBEAT]").click();
        assertThat(effects()).contains("lose the lease").doesNotContain("return an empty list");
        browser.find("#operation [value=INSTANCES]").click();
        assertThat(effects()).contains("return an empty list").doesNotContain("lose the lease");
    }

    private String effects() {
        return browser.run("return [...document.querySelector('#effect').options].map(one => one.text).join()")
                .toString();
    }

    @Test
    void keepsInstanceDrainedUntilResumed() throws Exception {
        register("orders", "o-1");
        open(registry);
        eventually(() -> assertThat(browser.texts(".act button")).containsExactly("Drain", "Expire"));

        browser.find(".act button").sendKeys(Keys.ENTER);
        eventually(() -> assertThat(browser.texts("td.status .badge")).containsExactly("DRAINING"));
        assertThat(browser.texts("#said")).containsExactly("o-1 is draining");
        heartbeat("orders", "o-1", "{\"status\":\"UP\"}");
        send("POST", "/services/register", ORDERS);
        assertThat(registry.instances())
                .extracting(RegisteredInstance::status)
                .containsExactly(RegisteredStatus.DRAINING);

        eventually(() -> assertThat(browser.texts(".act button")).containsExactly("Resume", "Expire"));
        assertThat(browser.run("return document.activeElement.textContent")).isEqualTo("Resume");
        browser.find(".act button").sendKeys(Keys.ENTER);
        eventually(() -> assertThat(browser.texts("td.status")).containsExactly("UP"));
    }

    @Test
    void expiresInstanceOnRequest() {
        register("orders", "o-1");
        register("orders", "o-2");
        open(registry);
        eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(2));

        browser.find("tbody tr:first-child .act button:last-child").click();

        eventually(() ->
                assertThat(browser.texts("tbody tr")).singleElement().asString().startsWith("o-2"));
        assertThat(registry.instances("orders")).hasSize(1);
        assertThat(browser.texts("#log li")).first().asString().contains("o-1 expired");
    }

    @Test
    void requestsAreListedAndSearched() throws Exception {
        open(registry);
        send("POST", "/services/register", ORDERS);
        heartbeat("users", "u-1", "{}");

        browser.find("#see-requests").click();
        eventually(() -> assertThat(browser.texts("#received tr")).hasSize(2));
        assertThat(browser.texts("#received tr").get(0)).contains("heartbeat", "users · u-1", "404", " ms");
        assertThat(browser.accessibilityFaults()).isEmpty();

        browser.find("#find").sendKeys("register");
        assertThat(browser.texts("#received tr"))
                .singleElement()
                .asString()
                .contains("orders · o-1")
                .containsPattern("\\s201\\s");
        assertThat(registry.requests()).as("the page itself is not recorded").hasSize(2);
    }

    @Test
    void searchesAndPaginatesThousandsOfServices() {
        for (int i = 0; i < 2_000; i++) {
            register("service-%04d".formatted(i), "i-" + i, "team", "t" + i % 1_000);
        }
        open(registry);
        eventually(() -> assertThat(browser.texts("#where")).containsExactly("Page 1 of 80 · 2,000 services"));
        assertThat(browser.texts("h2")).contains("service-0000", "service-0024").doesNotContain("service-0025");

        browser.find("#on").click();
        eventually(
                () -> assertThat(browser.texts("h2")).contains("service-0025").doesNotContain("service-0000"));
        assertThat(browser.texts("#log li")).first().asString().endsWith("service-1999: i-1999 joined");

        browser.find("#find").sendKeys("team=t777");
        eventually(() -> assertThat(browser.texts("#services h2")).containsExactly("service-0777", "service-1777"));
        assertThat(browser.find("#pages").isDisplayed()).isFalse();
    }

    @Test
    void isolatesRightToLeftCharacters() {
        String override = "\u202Egnp.exe";
        register("orders", "o-1", "version", override, "env", "שלום", "note", override, "zone", "eu-1a");
        open(registry);
        eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(1));

        assertThat(
                        browser.run(
                                "return [...document.querySelectorAll('tbody td')].filter(cell => /[\u202e\u05d0-\u05ea]/"
                                        + ".test([...cell.childNodes].filter(n => n.nodeType === 3).map(n => n.data).join(''))).length"))
                .as("cells with such a character outside of a bdi")
                .isEqualTo(0L);
        assertThat(browser.run("const [name, value] = document.querySelectorAll('.entry bdi');"
                        + "return name.textContent === 'note' && name.getBoundingClientRect().right"
                        + " <= value.getBoundingClientRect().left"))
                .isEqualTo(true);
    }

    @Test
    void promptsForTokenIfRequired() {
        try (MockRegistry securedRegistry =
                MockRegistry.builder().token("s3cret").start()) {
            securedRegistry.register(instance("orders", "o-1").build());
            browser.open(securedRegistry.uri() + "/");
            eventually(() -> assertThat(browser.find("#login").isDisplayed()).isTrue());
            assertThat(browser.accessibilityFaults()).isEmpty();

            browser.find("#token").sendKeys("wrong", Keys.ENTER);
            eventually(() -> assertThat(browser.find("#denied").isDisplayed()).isTrue());
            browser.find("#token").sendKeys("s3cret", Keys.ENTER);

            eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(1));
            assertThat(browser.texts("#state")).containsExactly("live");
        }
    }

    @Test
    void isReadOnlyWithoutControls() {
        try (MockRegistry readOnlyRegistry =
                MockRegistry.builder().webUiControls(false).start()) {
            readOnlyRegistry.register(instance("orders", "o-1").build());
            open(readOnlyRegistry);
            eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(1));

            assertThat(browser.texts("#order, #tabs, .act button")).isEmpty();
        }
    }

    @Test
    void showsDefaultWeightAndKeepsSuffixOfVersionOnOneLine() {
        register("orders", "o-1", "version", "1.4.0-SNAPSHOT");
        open(registry);

        eventually(() -> assertThat(browser.texts("td[data-name=weight]")).containsExactly("100"));
        assertThat(browser.run("""
                const version = document.querySelector('td[data-name=version] bdi').firstChild;
                const suffix = document.createRange();
                suffix.selectNodeContents(version);
                suffix.setStart(version, '1.4.0-'.length);
                return [...suffix.getClientRects()].filter(line => line.width > 0).length;
                """)).isEqualTo(1L);
    }

    @Test
    void breaksNoWordWithWideFont() {
        register("orders", "o-1", "env", "production", "weight", "10000", "team", "checkout");
        registry.drain("orders", "o-1", true);
        open(registry);

        browser.run("document.body.style.fontFamily = 'Verdana, DejaVu Sans'");

        assertThat(browser.run("""
                return [...document.querySelectorAll('.act button, [data-name=where] bdi, [data-name=weight], .status *, .entry bdi')]
                  .filter(element => {
                    const text = document.createRange();
                    text.selectNodeContents(element);
                    const cell = element.closest('td').getBoundingClientRect();
                    return text.getClientRects().length > 1 || text.getBoundingClientRect().right > cell.right;
                  }).map(element => element.textContent).join();
                """)).isEqualTo("");
    }

    @Test
    void fitsPhoneScreen() {
        register("orders", "o".repeat(128), "version", "v".repeat(300), "note", "n".repeat(1_000));
        open(registry);
        eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(1));

        browser.resize(390, 844);
        try {
            assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
                    .isEqualTo(true);
            assertThat(browser.accessibilityFaults()).isEmpty();
        } finally {
            browser.resize(1280, 900);
        }
    }

    @Test
    void showsIdOnOneLineInNarrowWindow() {
        register("orders", "orders-10.0.0.1-8080");
        open(registry);
        eventually(() -> assertThat(browser.texts("tbody tr")).hasSize(1));

        browser.resize(390, 844);
        try {
            assertThat(browser.run("""
                    const cell = document.querySelector('.rows tbody th');
                    const id = document.createRange();
                    id.selectNode(document.createTreeWalker(cell, NodeFilter.SHOW_TEXT).nextNode());
                    return `${id}: ${id.getClientRects().length} line`;
                    """)).isEqualTo("orders-10.0.0.1-8080: 1 line");
        } finally {
            browser.resize(1280, 900);
        }
    }
}
