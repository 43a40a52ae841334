package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

class RelayCommandTest {
    @TempDir
    private Path directory;

    private final Terminal terminal = new Terminal();

    @Test
    @Timeout(60)
    @DisabledIfEnvironmentVariable(named = "ROLLCALL_REGISTRY", matches = ".+")
    void rejectsItselfAsUpstreamRegistry() {
        assertThat(terminal.run("relay")).isNotZero();

        assertThat(terminal.err()).contains("--registry: http://127.0.0.1:8848 (expected: not the relay's own URL)");
    }

    @Test
    void requiresSiteToken() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "of-the-site\n");
        try (MockRegistry upstream = MockRegistry.builder()
                        .refreshCallers(false)
                        .ttl(Duration.ofHours(1))
                        .start();
                Terminal.Running relay = terminal.start(
                        "relay",
                        "--registry",
                        upstream.uri().toString(),
                        "--register",
                        "till-*",
                        "--site-token-file",
                        token.toString(),
                        "--data-dir",
                        directory.resolve("data").toString(),
                        "--port",
                        "0",
                        "--json")) {
            upstream.register(RegistrationRequest.of("users", "10.0.0.1", 80).build());
            terminal.awaitOut("}");
            String url = terminal.lastJson().get("registry").asString();

            try (Rollcall client =
                    Rollcall.builder().registry(url).registryTokenFile(token).build()) {
                client.service("users").awaitInstances(1, Duration.ofSeconds(60));
                assertThat(client.service("users").choose().port()).isEqualTo(80);
                client.register(
                        ServiceInstance.named("till-1").host("10.0.0.2").port(1).build());
                await().until(() -> upstream.instances("till-1").size() == 1);
            }
            assertThat(new Terminal().run("services", "--registry", url)).isEqualTo(1);
            assertThat(relay.stop()).isZero();
        }
    }
}
