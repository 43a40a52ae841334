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
            app.clients().forEach((name, ai) -> assertAll(name, () -> conversationStaysUntilItsServerFails(ai)));
            // Run these checks last, because they may eject servers.
            app.clients().forEach((name, ai) -> assertAll(name, () -> failsOnce(name, ai)));
        }
    }

    private void failsOnce(String name, UnaryOperator<String> ai) throws InterruptedException {
        attemptsDoNotMultiply(ai);
        if (name.startsWith("stream")) {
            begunStreamFailsOnce(ai);
        }
        if (name.startsWith("first words")) {
            serverLearnsThatNobodyReadsTheRest(ai);
        }
    }

    private void conversationStaysUntilItsServerFails(UnaryOperator<String> ai) {
        String home = ai.apply("hello");
        assertThat(home).isIn("0", "1", "2");

        for (int failure : List.of(429, 503, ModelServers.CRASH)) {
            servers.failures.addAll(List.of(failure, failure));
            assertThat(ai.apply("hello")).isNotEqualTo(home);
            assertThat(ai.apply("hello")).isEqualTo(home);
        }
    }

    private void attemptsDoNotMultiply(UnaryOperator<String> ai) {
        servers.questions.clear();
        servers.failures.addAll(List.of(502, 502, 502));

        assertThatThrownBy(() -> ai.apply("hello")).isInstanceOf(RuntimeException.class);

        assertThat(servers.questions)
                .as("one for each server that is not ejected")
                .hasSizeBetween(1, 3);
        servers.failures.clear();
    }

    private void serverLearnsThatNobodyReadsTheRest(UnaryOperator<String> ai) throws InterruptedException {
        servers.endless = true;

        assertThat(ai.apply("hello")).isNotNull();

        assertThat(servers.abandoned.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        servers.endless = false;
    }

    private void begunStreamFailsOnce(UnaryOperator<String> ai) {
        servers.questions.clear();
        servers.breaks.set(1);

        assertThatThrownBy(() -> ai.apply("hello")).isInstanceOf(RuntimeException.class);

        assertThat(servers.questions).hasSize(1);
    }
}
