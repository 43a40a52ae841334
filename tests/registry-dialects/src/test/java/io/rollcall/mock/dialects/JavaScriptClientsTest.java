package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.request.RecordedRequest;
import io.rollcall.mock.request.RequestPattern;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.Prerequisite;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the registry clients that JavaScript applications use. */
class JavaScriptClientsTest {

    @ParameterizedTest
    @ValueSource(strings = {"nacos", "consul", "eureka"})
    void registersDiscoversRenewsAndDeregisters(String client) {
        Path nodeModules = Prerequisite.program(
                "node_modules",
                "ROLLCALL_JAVASCRIPT_DIR",
                "javascript-1",
                "tests/registry-dialects/install-javascript-clients.sh");
        Path script = Path.of("src", "test", "resources", "clients.js").toAbsolutePath();
        String service = "js-" + client;
        try (MockRegistry registry = MockRegistry.start();
                ChildProcess application = ChildProcess.startScript(
                        Path.of("/usr/bin/env"),
                        "node",
                        script.toString(),
                        nodeModules.toString(),
                        client,
                        Integer.toString(registry.port()))) {
            application.awaitLine("found 7001");
            await("heartbeats that were answered")
                    .untilAsserted(() -> assertThat(registry.requests(RequestPattern.heartbeat(service)))
                            .isNotEmpty()
                            .extracting(RecordedRequest::status)
                            .containsOnly(200));

            application.terminate();
            application.awaitExit();
            assertThat(registry.instances(service)).isEmpty();
        }
    }
}
