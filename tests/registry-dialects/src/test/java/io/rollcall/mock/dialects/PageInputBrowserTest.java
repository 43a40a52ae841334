package io.rollcall.mock.dialects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Point;

/** Tests how the web UI handles tokens, clicks, searches, the focus and tabs. */
class PageInputBrowserTest extends AbstractPageTest {
    private static final String IDS = ".rows tbody th > bdi";

    @ParameterizedTest
    @ValueSource(strings = {"пароль", "“s3cret”"})
    void rejectsWrongTokenOutsideAscii(String token) {
        signIn("s3cret", token);

        awaitTexts("#denied", "The token was rejected.");
        browser.find("#token").sendKeys(" s3cret ", Keys.ENTER);
        awaitTexts("#state", "live");
    }

    @Test
    void acceptsTokenOutsideAsciiAndKeepsItAfterReload() {
        signIn("пароль", "пароль");
        awaitTexts("#state", "live");

        open(registry);
    }

    @ParameterizedTest
    @CsvSource({"metrics, rollcall_registry_instances", "services, incarnation"})
    void sendsTokenForLink(String link, String content) {
        signIn("s3cret", "s3cret");
        awaitTexts("#state", "live");

        browser.find("footer [href=" + link + "]").click();

        eventually(() ->
                assertThat(browser.texts("body")).singleElement().asString().contains(content));
    }

    @Test
    void readsTokenFromFileInSampleCommands() {
        signIn("s3cret", "s3cret");
        awaitTexts("#state", "live");

        assertThat(browser.find("#none").getText())
                .contains("--token-file \"$ROLLCALL_TOKEN_FILE\"", "Bearer $(cat \"$ROLLCALL_TOKEN_FILE\")")
                .doesNotContain("s3cret");
    }

    private void signIn(String requiredToken, String typedToken) {
        replaceRegistry(MockRegistry.builder().token(requiredToken).start());
        browser.open(registry.uri() + "/");
        awaitTexts("#state", "locked");
        browser.find("#token").sendKeys(typedToken, Keys.ENTER);
    }

    @ParameterizedTest
    @CsvSource({"300, 2", "300, 1", "900, 2"})
    void expiresOneInstanceOnDoubleClick(long gapMillis, int clickCount) {
        IntStream.rangeClosed(1, 3).forEach(i -> register("orders", "o-" + i));
        open(registry);
        Point expireButton = browser.centerOf(".act button:last-child");
        Instant start = Instant.now();

        browser.click(expireButton, start, 1);
        awaitTexts(IDS, "o-2", "o-3");
        browser.click(expireButton, start.plusMillis(gapMillis), clickCount);
        browser.click(browser.centerOf("tr:last-child .act button:last-child"), start.plusSeconds(2), 1);

        awaitTexts(IDS, "o-2");
        assertThat(browser.requests())
                .filteredOn(url -> url.endsWith("/expire"))
                .hasSize(2);
    }

    @Test
    void injectsOneFaultIfFormIsSubmittedTwice() {
        open(registry);
        browser.find("#order").click();

        browser.run("const inject = document.querySelector('#fault .main'); inject.click(); inject.click()");

        eventually(() -> assertThat(browser.texts("#ordered li")).isNotEmpty());
        assertThat(browser.requests())
                .filteredOn(url -> url.endsWith("/page/faults"))
                .hasSize(1);
    }

    @Test
    void ignoresEmptyStatusIfEffectNeedsNone() {
        open(registry);
        browser.find("#order").click();
        browser.find("#status").clear();
        browser.find("#effect [value=RESET]").click();

        browser.find("#fault .main").click();

        eventually(() -> assertThat(registry.faults().active()).hasSize(1));
    }

    @Test
    void expandsOnlySearchHit() {
        IntStream.range(0, 20).forEach(i -> register("svc-%02d".formatted(i), "i-" + i));
        register("svc-07", "hit", "a", "1", "b", "1", "c", "1", "d", "1", "e", "1", "f", "1", "owner", "alice");
        open(registry);

        browser.find("#find").sendKeys("owner=alice");

        awaitTexts(IDS, "hit");
        assertThat(browser.texts(".entry")).contains("owner=alice");
    }

    @ParameterizedTest
    @CsvSource({"svc-07 prod, a", "PROD  svc-07, a", "weight=100, b"})
    void findsInstanceThatMatchesAllWords(String search, String id) {
        register("svc-07", "a", "env", "prod", "weight", "5");
        register("svc-07", "b", "env", "dev");
        register("svc-08", "c", "env", "prod", "weight", "5");
        open(registry);

        browser.find("#find").sendKeys(search);

        eventually(() -> assertThat(browser.run("return document.querySelector('#services').children.length"))
                .as("services that the registry has found")
                .isEqualTo(1L));
        awaitTexts(IDS, id);
    }

    @Test
    void keepsFocusIfEarlierRowLeavesOrFocusedRowChanges() {
        register("orders", "o-1");
        register("orders", "o-2");
        open(registry);
        browser.run("document.querySelector('tr:last-child .act button:last-child').focus()");

        registry.deregister("orders", "o-1");
        awaitTexts(IDS, "o-2");
        assertThat(browser.run("return document.activeElement.ariaLabel")).isEqualTo("Expire o-2 of orders");

        registry.register(
                instance("orders", "o-2").status(RegisteredStatus.DOWN).build());
        awaitTexts("td.status", "DOWN");
        assertThat(browser.run("return document.activeElement.ariaLabel")).isEqualTo("Expire o-2 of orders");
    }

    /** A browser opens at most six connections to one server. */
    @Test
    void loadsInSevenTabsAndCatchesUpInHiddenTab() {
        open(registry);
        try {
            for (int tab = 2; tab <= 7; tab++) {
                browser.openTab();
                open(registry);
            }
            register("orders", "o-1");
        } finally {
            browser.returnToFirstTab();
        }

        awaitTexts(IDS, "o-1");
        assertThat(browser.texts("#log li")).singleElement().asString().endsWith("orders: o-1 joined");
    }

    @Test
    void drainsEveryRowOnQuickClicks() {
        IntStream.rangeClosed(1, 4).forEach(i -> register("orders", "o-" + i));
        open(registry);
        List<Point> buttons = IntStream.rangeClosed(1, 4)
                .mapToObj(i -> browser.centerOf("tr:nth-child(" + i + ") .act button"))
                .toList();
        Instant start = Instant.now();

        for (int i = 0; i < buttons.size(); i++) {
            browser.click(buttons.get(i), start.plusMillis(350L * i), 1);
            int drainCount = i + 1;
            eventually(() -> assertThat(browser.texts(".badge.DRAINING")).hasSize(drainCount));
        }

        assertThat(browser.centerOf("tr:last-child .act button"))
                .as("no row has moved")
                .isEqualTo(buttons.getLast());
    }

    @ParameterizedTest
    @CsvSource({"weight=100, a", "build=b1, a", "build=b10, b", "old.build=, b", "note=two words, b"})
    void findsOnlyExactMetadataValue(String search, String id) {
        register("orders", "a", "weight", "100", "build", "b1");
        register("orders", "b", "weight", "1000", "build", "b10", "old.build", "b1", "note", "two words");
        register("users", "c", "weight", "1001", "build", "b100", "note", "twofold words");
        open(registry);

        browser.find("#find").sendKeys(search);

        eventually(() -> assertThat(browser.run("return document.querySelector('#services').children.length"))
                .as("services that the registry has found")
                .isEqualTo(1L));
        awaitTexts(IDS, id);
    }

    @ParameterizedTest
    @CsvSource({
        "team=core, a",
        "team=core platform, b",
        "TEAM=Core  Platform orders, b",
        "jdbc:postgresql://db/orders?ssl=true, a",
        "url=jdbc:postgresql://db/orders?ssl=true, a",
        "ssl=false, b"
    })
    void matchesEntriesAndPastedValues(String search, String id) {
        register("orders", "a", "team", "core", "url", "jdbc:postgresql://db/orders?ssl=true");
        register("orders", "b", "team", "core platform", "url", "jdbc:postgresql://db/orders?ssl=false");
        open(registry);

        browser.find("#find").sendKeys(search);

        eventually(() -> assertThat(browser.requests())
                .anyMatch(url -> URLDecoder.decode(url, UTF_8).contains("find=" + search + "&")));
        awaitTexts(IDS, id);
    }

    @Test
    void keepsExpandedMetadataAndItsFocusIfRowChanges() {
        RegistrationRequest.Builder registration = instance("orders", "o-1");
        IntStream.range(0, 8).forEach(i -> registration.metadata("key" + i, "1"));
        registry.register(registration.build());
        open(registry);
        browser.find(".more summary").sendKeys(Keys.ENTER);

        registry.register(registration.status(RegisteredStatus.DOWN).build());
        awaitTexts("td.status", "DOWN");

        assertThat(browser.run("return document.activeElement.textContent")).isEqualTo("and 2 more");
        assertThat(browser.texts(".entry")).hasSize(8);

        register("orders", "o-1");
        awaitTexts(".entry");
        assertThat(browser.run("return document.activeElement.tagName")).isEqualTo("SUMMARY");
    }

    @ParameterizedTest
    @CsvSource({"'', svc 07, A-Z a-z", "'', 'svc-07, svc-08', A-Z a-z", "SERVICES, svc-07, names no service"})
    void rejectsFaultThatCannotFire(String operation, String service, String reason) {
        open(registry);
        browser.find("#order").click();
        browser.find("#operation [value='" + operation + "']").click();

        browser.find("#service").sendKeys(service, Keys.ENTER);

        eventually(() ->
                assertThat(browser.texts("#refused")).singleElement().asString().contains(service, reason));
        assertThat(registry.faults().active()).isEmpty();
    }

    @Test
    void keepsOneSearchPerViewAndSaysWhichRequestsItCovers() throws Exception {
        register("orders", "o-1", "env", "prod");
        register("orders", "o-2");
        send("GET", "/services/orders/instances", "");
        for (int i = 0; i < 100; i++) {
            send("GET", "/services", "");
        }
        open(registry);
        browser.find("#find").sendKeys("env=prod");
        awaitTexts(IDS, "o-1");

        browser.find("#see-requests").click();
        awaitTexts(
                "#journal caption",
                "100 requests. The list and the search cover only the newest 100, and the newest 100 that failed.");
        assertThat(browser.texts("#received tr")).hasSize(100);
        browser.find("#find").sendKeys("instances");
        awaitTexts(
                "#journal caption",
                "0 requests. The list and the search cover only the newest 100, and the newest 100 that failed.");

        browser.find("#see-services").click();
        assertThat(browser.find("#find").getDomProperty("value")).isEqualTo("env=prod");
        awaitTexts(IDS, "o-1");
    }

    @Test
    void returnsToPreviousPageIfLastPageEmpties() {
        IntStream.range(0, 26).forEach(i -> register("svc-%02d".formatted(i), "i"));
        open(registry);
        browser.find("#on").click();
        awaitTexts("#services h2", "svc-25");

        registry.deregister("svc-25", "i");

        eventually(() -> assertThat(browser.texts("#services h2")).hasSize(25));
        assertThat(browser.texts("#pages, #miss")).isEmpty();
    }
}
