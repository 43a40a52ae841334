package io.rollcall.ai.apps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rollcall.ai.ModelServers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the examples of docs/integrations/ai-models.md start with either dependency order and reach a server that
 * has capacity.
 */
class ModelAppsTest {
    @TempDir
    private Path folder;

    private ModelServers servers;

    @BeforeEach
    void start() throws Exception {
        servers = ModelServers.start(3);
        servers.finish();
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "sdks-first, Sdks.java, 3",
        "sdks-last, Sdks.java, 3",
        "spring-ai-first, SpringAi.java, 6",
        "spring-ai-last, SpringAi.java, 6"
    })
    void examplesReachAvailableServer(String pom, String source, int clients) throws Exception {
        try (App app = new App(pom, source, servers.registry(), folder)) {
            assertThat(app.clients()).hasSize(clients);
            app.clients().forEach((name, client) -> assertAll(name, () -> assertStickyUntilServerFails(client)));
            // Run these checks last, because they may eject servers.
            app.clients().forEach((name, client) -> assertAll(name, () -> assertFailureHandling(name, client)));
        }
    }

    private void assertFailureHandling(String name, UnaryOperator<String> client) throws InterruptedException {
        assertAttemptsDoNotMultiply(client);
        if (name.startsWith("stream")) {
            assertStartedStreamIsNotRetried(client);
        }
        if (name.startsWith("first words")) {
            assertCancellationReachesServer(client);
        }
    }

    private void assertStickyUntilServerFails(UnaryOperator<String> client) {
        String stickyServer = client.apply("hello");
        assertThat(stickyServer).isIn("0", "1", "2");

        for (int failure : List.of(429, 503, ModelServers.CRASH)) {
            servers.failures.addAll(List.of(failure, failure));
            assertThat(client.apply("hello")).isNotEqualTo(stickyServer);
            assertThat(client.apply("hello")).isEqualTo(stickyServer);
        }
    }

    private void assertAttemptsDoNotMultiply(UnaryOperator<String> client) {
        servers.requests.clear();
        servers.failures.addAll(List.of(502, 502, 502));

        assertThatThrownBy(() -> client.apply("hello")).isInstanceOf(RuntimeException.class);

        assertThat(servers.requests)
                .as("one for each server that is not ejected")
                .hasSizeBetween(1, 3);
        servers.failures.clear();
    }

    private void assertCancellationReachesServer(UnaryOperator<String> client) throws InterruptedException {
        servers.endless = true;

        assertThat(client.apply("hello")).isNotNull();

        assertThat(servers.disconnects.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        servers.endless = false;
    }

    private void assertStartedStreamIsNotRetried(UnaryOperator<String> client) {
        servers.requests.clear();
        servers.streamsToTruncate.set(1);

        assertThatThrownBy(() -> client.apply("hello")).isInstanceOf(RuntimeException.class);

        assertThat(servers.requests).hasSize(1);
    }
}
