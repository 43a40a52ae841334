package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Provides one browser per test class and one registry per test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AbstractPageTest {
    /** The instances send no heartbeats, and a slow browser can outlast the default lease. */
    private static final Duration LONG_TTL = Duration.ofMinutes(10);

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    Browser browser;
    MockRegistry registry;

    @BeforeAll
    void startBrowser() throws IOException {
        browser = Browser.start();
    }

    @AfterAll
    void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void startRegistryAndResetBrowser() {
        registry = MockRegistry.builder().ttl(LONG_TTL).start();
        browser.open("about:blank");
        browser.console();
        browser.requests();
    }

    @AfterEach
    void closeRegistry() {
        // Another test's registry may get the same port, and must not inherit this one's history.
        browser.run(
                "if (location.protocol === 'http:') { sessionStorage.clear(); Storage.prototype.setItem = () => {}; }");
        registry.close();
    }

    void replaceRegistry(MockRegistry newRegistry) {
        registry.close();
        registry = newRegistry;
    }

    /** Starts a registry on a port that stays free for {@link #restartAs}. */
    void startOnFixedPort(MockRegistryBuilder builder) {
        replaceRegistry(builder.port(ServerProcess.freePort()).start());
    }

    /** Replaces the registry with another one at the same address, as a restart of its process does. */
    void restartAs(MockRegistryBuilder builder) {
        registry.close();
        registry = builder.port(registry.port()).start();
    }

    /** Returns the lines of "Recent changes", newest first. */
    List<String> changes(String selector) {
        return browser.texts(selector).stream()
                .map(line -> line.substring("00:00:00".length()))
                .toList();
    }

    void awaitChanges(String... changes) {
        eventually(() -> assertThat(changes("#log li")).containsExactly(changes));
    }

    /** Sends a request to the registry directly, bypassing the browser, and returns the status. */
    int send(String method, String path, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(registry.uri().resolve(path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    void open(MockRegistry target) {
        browser.open(target.uri() + "/");
        awaitTexts("#state", "live");
    }

    /** Waits until the visible elements that match the selector have exactly these texts. */
    void awaitTexts(String selector, String... texts) {
        eventually(() -> assertThat(browser.texts(selector)).containsExactly(texts));
    }

    void register(String service, String id, String... metadata) {
        RegistrationRequest.Builder registration = instance(service, id);
        for (int i = 0; i < metadata.length; i += 2) {
            registration.metadata(metadata[i], metadata[i + 1]);
        }
        registry.register(registration.build());
    }

    static RegistrationRequest.Builder instance(String service, String id) {
        return RegistrationRequest.of(service, "10.0.0.1", 8080).id(id);
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(100)).untilAsserted(assertion);
    }
}
