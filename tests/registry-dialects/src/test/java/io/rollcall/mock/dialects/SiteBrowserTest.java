package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.testing.process.Prerequisite;
import io.undertow.Handlers;
import io.undertow.Undertow;
import io.undertow.server.handlers.resource.PathResourceManager;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the documentation site in Chromium. Run {@code tools/site/build} first. */
@Tag("slow")
class SiteBrowserTest {
    private static final Path SITE =
            Path.of("../../target/site").toAbsolutePath().normalize();

    @AutoClose("stop")
    private static Undertow server;

    @AutoClose
    private static Browser browser;

    private static String home;

    @BeforeAll
    static void start() throws IOException {
        Prerequisite.requireFile(SITE.resolve("index.html"), "tools/site/build");
        server = Undertow.builder()
                .addHttpListener(0, "127.0.0.1", Handlers.resource(new PathResourceManager(SITE)))
                .build();
        server.start();
        InetSocketAddress address =
                (InetSocketAddress) server.getListenerInfo().get(0).getAddress();
        home = "http://127.0.0.1:" + address.getPort() + "/";
        browser = Browser.start();
    }

    @AfterEach
    void requireOnlyLocalRequests() {
        assertThat(browser.requests())
                .filteredOn(url -> url.startsWith("http"))
                .isNotEmpty()
                .allMatch(url -> url.startsWith(home));
    }

    /** The theme replaces a diagram's source with a {@code div} only if Mermaid has drawn the diagram. */
    @ParameterizedTest
    @ValueSource(strings = {"getting-started/concepts", "project/architecture"})
    void drawsAllDiagrams(String page) throws IOException {
        List<String> source = Files.readAllLines(Path.of("../../docs", page + ".md"));
        int diagrams = Collections.frequency(source, "```mermaid");
        assertThat(diagrams).isPositive();

        browser.open(home + page + "/");

        awaitAssertion(() -> assertThat(browser.texts("div.mermaid")).hasSize(diagrams));
    }

    @Test
    void noSnippetScrollsSidewaysOnDesktop() {
        browser.open(home);
        List<?> pages = (List<?>) browser.run("""
                return [...document.querySelectorAll('.md-nav--primary a.md-nav__link')]
                    .filter(link => !link.hash).map(link => link.href)""");

        assertThat(pages).isNotEmpty().allSatisfy(page -> {
            browser.open(page.toString());
            List<?> wideSnippets = (List<?>) browser.run("""
                    return [...document.querySelectorAll('.highlight code')]
                        .filter(code => code.scrollWidth > code.clientWidth).map(code => code.innerText)""");
            assertThat(wideSnippets).isEmpty();
        });
    }

    @Test
    void menuLeadsToJavadoc() {
        browser.open(home);
        browser.open(browser.find("nav a[href='api/']").getDomProperty("href"));
        browser.find("a[href='io/rollcall/package-summary.html']").click();
        browser.find("a[href='Rollcall.html']").click();

        assertThat(browser.texts("h1")).containsExactly("Class Rollcall");
    }

    @ParameterizedTest
    @CsvSource({
        "canary, Routing and canary releases",
        "no instances available, Troubleshooting",
        "list all services, Service discovery",
        "comparison, Comparison with alternatives",
        "performance, Performance",
        "retry budget, Retries",
        "slow-start.window, Load balancing",
        "mayHaveBeenProcessed, Errors and exceptions"
    })
    void searchShowsGuideAmongFirstThreePages(String query, String guide) {
        browser.open(home + "?q=" + query);

        awaitAssertion(() -> assertThat(browser.texts(".md-search-result__item:nth-child(-n+3) h1"))
                .contains(guide));
    }

    @Test
    void searchOmitsPagesForMaintainers() {
        browser.open(home + "?q=architecture");

        awaitAssertion(() -> assertThat(browser.texts(".md-search-result__item h1"))
                .isNotEmpty()
                .doesNotContain("Architecture"));
    }

    private static void awaitAssertion(ThrowingRunnable assertion) {
        await().untilAsserted(assertion);
    }
}
